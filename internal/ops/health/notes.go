package health

// These notes explain a queue's row in the same words in the CLI and the web console.

import (
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// ConsumerOf names the consumer of a queue in a sentence. A consumer keeps its name when its queue is renamed, so a
// command with that name would otherwise seem to concern another queue.
func ConsumerOf(q queues.Queue) string {
	if q.Consumer == q.ID().Name {
		return "its consumer"
	}

	return "its consumer, which is named " + q.Consumer
}

// AfterFailures is for a failing queue in which nothing waits for a retry. It says when the problem clears, because the
// count of an outage that is over reads as one that goes on, and where else the failed messages may be.
func AfterFailures(q queues.Queue) (notes []advice.Text) {
	if q.Failing == nil {
		return nil
	}

	if q.Retries.Known && q.Retries.Count == 0 {
		text := "It stops counting as failing a minute after the last failure."
		if q.Dead() > 0 {
			text += " Its dead letters stay until you redrive or discard them."
		} else if q.Former == "" {
			text += " Nothing waits for a retry."
		}
		notes = append(notes, advice.Prose(text))
	}
	if q.Former != "" {
		former := wire.ParseQueueID(q.Former).Name
		notes = append(notes, advice.Textf("Failed messages that are not dead letters may wait in the retry queues of its former "+
			"queue %s, which are not counted here. To check, look in RabbitMQ's management UI for queues whose names begin "+
			"with %q. If one has messages, make dead letters of them: %s", q.Former, former+".retry.", advice.CollectAll.With("QUEUE")))
	}

	return notes
}

// Unchecked warns that dead letters may wait unseen. Only a registered consumer or a collected letter tells Sekali of a queue,
// so a team whose consumers do not use Sekali has no problems however full its dead letter queues are. It is nil if a
// consumer or a queue is known, or if a database that may have one was not read.
func (h Health) Unchecked() advice.Text {
	if len(h.Queues)+len(h.Endpoints)+len(h.Retired)+len(h.Unknown) > 0 {
		return nil
	}

	return advice.Textf("Sekali knows only the queues of registered consumers and of collected letters, so dead letters may "+
		"wait in the broker unseen. If your consumers do not use Sekali, collect from each dead letter queue: %s",
		advice.CollectAll.With("DLQ"))
}

package engine

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// reportDeleted tells operators if the service's own queue of a topic was deleted while no instance ran, as ActiveMQ
// can do with an inactive queue. The service has missed the events since then.
func (e *Engine) reportDeleted(ctx context.Context, topic string) {
	ctx, cancel := context.WithTimeout(ctx, history.Every)
	defer cancel()

	queue := e.broker.Queue(topic)
	counter, ok := broker.As[broker.Counter](e.broker)
	if !ok || traits.NamesQueue(topic, queue) || e.broker.Ready() != nil {
		return
	}
	if port.TraitsOf(e.broker).ExactQueues || !e.hasRead(ctx, queue) {
		return
	}

	switch count, err := counter.Count(ctx, queue); {
	case err != nil || !count.Missing:
	case e.link.On(): // status compares the sent messages, so it is red exactly until they are replayed
		e.config.Logger.Error(history.DeletedQueue, "queue", queue)
	default:
		history.ReportDeleted(e.leftovers, e.config.Logger, queue)
	}
}

// hasRead reports whether an earlier start has recorded this broker and queue for the consumer. A consumer that was just
// registered does not count: another instance may be about to create its queue.
func (e *Engine) hasRead(ctx context.Context, queue string) bool {
	name := e.nameOf(queue)
	consumer, found, _ := e.inbox.Consumer(ctx, name) // the registration reports a failure of the database
	if !found || time.Since(consumer.Horizon) < time.Minute {
		return false
	}

	all, _ := inboxlink.Of(e.inbox).Registry.Topologies(ctx)
	deadLetters := cmp.Or(e.broker.DeadLetterQueues(queue)...)

	return all[name].Broker == e.broker.Name() && slices.Contains(all[name].DeadLetterQueues, deadLetters)
}

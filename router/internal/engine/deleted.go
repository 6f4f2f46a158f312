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
func (e *Engine) reportDeleted(ctx context.Context, c *consumer) {
	ctx, cancel := context.WithTimeout(ctx, history.Every)
	defer cancel()

	queue := c.queue
	counter, ok := broker.As[broker.Counter](e.Broker)
	if !ok || traits.NamesQueue(c.Topic, queue) || e.Broker.Ready() != nil {
		return
	}
	if port.TraitsOf(e.Broker).ExactQueues || !e.hasRead(ctx, c.Name, queue) {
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
func (e *Engine) hasRead(ctx context.Context, name, queue string) bool {
	consumer, found, _ := e.Inbox.Consumer(ctx, name) // the registration reports a failure of the database
	if !found || time.Since(consumer.Horizon) < time.Minute {
		return false
	}

	all, _ := inboxlink.Of(e.Inbox).Registry.Topologies(ctx)
	deadLetters := cmp.Or(e.Broker.DeadLetterQueues(queue)...)

	return all[name].Broker == e.Broker.Name() && slices.Contains(all[name].DeadLetterQueues, deadLetters)
}

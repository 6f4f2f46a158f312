package main

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// checkNextQueue refuses a mistyped queue, with which neither the old nor the new version could start. The refused start
// of the new version shows the right name on every broker. Without such a start, only RabbitMQ can tell, because other
// brokers create their queues later.
func (a *app) checkNextQueue(ctx context.Context, o openInbox, c inbox.Consumer, queue string) error {
	const remedy = "Start one instance of the new version, and run the command that it prints"
	if queue == c.Queue {
		return nil
	}

	asked := names.AskedQueues(ctx, o.box, c)
	if slices.Contains(asked, queue) {
		return nil
	}
	if len(asked) > 0 {
		return failf("service %q has not asked for queue %q. %s. Its last start asked for: %s",
			c.Service, queue, remedy, input.Choices(queue, asked))
	}

	b, err := a.namedBroker()
	if b == nil {
		return err
	}
	if b.lacks(ctx, queue) {
		return failf("%s has no queue %q; the present one is %q. %s", b, queue, c.Queue, remedy)
	}

	return nil
}

// lacks reports whether this is the virtual host of a queue in the registry's form, and says that it has no such queue.
func (b *broker) lacks(ctx context.Context, registered string) bool {
	queue := wire.ParseQueueID(registered)
	if !b.traits().VirtualHosts || queue.Host != b.name() || b.probe(ctx) != nil {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()
	count, err := b.port.Count(ctx, queue.Name)

	return err == nil && count.Missing
}

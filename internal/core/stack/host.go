package stack

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// registeredQueue returns the name of a queue in the registry, which includes the virtual host if it is known.
func (s *Stack) registeredQueue(ctx context.Context, b *inbox.Inbox, consumer, queue string) (string, error) {
	if p, ok := s.letters.(virtualHoster); ok {
		return wire.QueueName(p.VirtualHost(), queue), nil
	}

	host := s.virtualHost(ctx)
	name := wire.QueueName(host, queue)
	if host == "" || name == queue {
		return queue, nil
	}

	// Older releases register the bare name behind a wrapper, and their instances accept no other.
	row, found, err := b.Consumer(ctx, consumer)
	if !found || row.Queue != queue {
		return name, err
	}
	s.config.Logger.WarnContext(ctx, "the consumer is registered without its virtual host, so it shares its claims "+
		"with queues of the same name in other hosts: if there are none, run the command after all instances are upgraded",
		"command", shell.Command("sekali inbox accept-queue", `--why "..."`, shell.Quote(consumer), shell.Quote(name)))
	return queue, nil
}

// warnHiddenHost warns if a message comes from RabbitMQ, and the publisher does not name its virtual host.
func (s *Stack) warnHiddenHost(ctx context.Context) {
	_, known := PublisherAs[virtualHoster](s.letters)
	if d, ok := inbound.AMQPOf(ctx); ok && d.VirtualHost != "" && !known {
		s.config.Logger.WarnContext(ctx, "the publisher for dead letters hides its virtual host and its queues, "+
			"so they are not checked: give its wrapper the method Unwrap() middleware.Confirmed")
	}
}

// virtualHost returns that of the publisher, or else of the message, or "".
func (s *Stack) virtualHost(ctx context.Context) string {
	if p, ok := PublisherAs[virtualHoster](s.letters); ok {
		return p.VirtualHost()
	}
	d, _ := broker.DeliveryOf(ctx)
	return d.Broker
}

// Package port adapts a broker.Broker to the interfaces that the stack, the relay and package dlq take.
package port

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
)

type serviceKey struct{}

// WithService names the service that runs a relay. The name is in the context, because a user's Outbox or wrapper
// must get the target as it is.
func WithService(ctx context.Context, service string) context.Context {
	return context.WithValue(ctx, serviceKey{}, service)
}

// ServiceOf returns the name of WithService, or "".
func ServiceOf(ctx context.Context) string {
	service, _ := ctx.Value(serviceKey{}).(string)
	return service
}

// Topics returns the target of a relay.
func Topics(b broker.Broker) middleware.Confirmed {
	topics := b.ToTopics()
	if isRabbitMQ(topics) {
		return topics
	}

	return withName(b, relayed{topics, b.ToQueues()})
}

// Queues returns the publisher for retries, dead letters and redrives.
func Queues(b broker.Broker) middleware.Confirmed {
	queues := b.ToQueues()
	if isRabbitMQ(queues) {
		return queues
	}

	return withName(b, queues)
}

// isRabbitMQ reports whether a publisher needs no adapter: it names its host, and routes retries itself.
func isRabbitMQ(p broker.Publisher) bool {
	_, ok := p.(middleware.VirtualHoster)
	return ok
}

func withName(b broker.Broker, p broker.Publisher) middleware.Confirmed {
	if name := b.Name(); name != "" {
		return Named{p, name}
	}

	return p
}

// Named is a publisher to another broker than RabbitMQ.
type Named struct {
	broker.Publisher

	Name string
}

// VirtualHost implements middleware.VirtualHoster: the broker's name is stored in the place of a virtual host.
func (n Named) VirtualHost() string { return n.Name }

// relayed sends the retries that waited in the outbox to their queues, and all other messages to their topics.
type relayed struct{ topics, queues broker.Publisher }

func (r relayed) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) (errs []error) {
	for len(msgs) > 0 {
		isRetry, n := letter.IsQueue(msgs[0].Context(), topic), 1
		for n < len(msgs) && letter.IsQueue(msgs[n].Context(), topic) == isRetry {
			n++
		}

		to := r.topics
		if isRetry {
			to = r.queues
		}
		errs, msgs = append(errs, to.PublishEach(ctx, topic, msgs[:n]...)...), msgs[n:]
	}

	return errs
}

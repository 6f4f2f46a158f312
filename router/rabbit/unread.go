package rabbit

import (
	"context"
	"errors"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/unread"
)

var _ unread.Probe = unreadProbe{}

// unreadProbe implements unread.Probe.
type unreadProbe struct{ broker *transport }

// Pattern knows only the default exchange, because AMQP cannot list bindings.
func (p unreadProbe) Pattern(topic string) string {
	if exchange, key := p.broker.publisher.Route(topic); exchange == "" {
		return key
	}

	return ""
}

// Count uses the connection for publishing, because a producer may have no other.
func (p unreadProbe) Count(ctx context.Context, queue string) (map[string]broker.Count, error) {
	if err := errors.Join(ctx.Err(), p.broker.Ready()); err != nil { // requests would pile up behind an alarm
		return nil, err
	}

	q, err := p.broker.publish.declared(ctx, queue)
	switch {
	case errors.Is(err, ErrNoQueue), isCode(err, amqp.ResourceLocked): // an exclusive queue ends with its client
		return map[string]broker.Count{}, nil
	case errors.Is(err, errHidden):
		return nil, fmt.Errorf("%w: %w", errors.ErrUnsupported, errHidden)
	case err != nil:
		return nil, err
	}

	return map[string]broker.Count{queue: {Waiting: q.Messages, Consumers: q.Consumers}}, nil
}

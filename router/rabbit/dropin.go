package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/internal/dropin"
)

// dropinMaker makes the parts of package sekaliamqp, which finds it with broker.As.
type dropinMaker struct{ broker *transport }

// Dial connects for one direction. The other one is dialled only if something needs it. Call it first, and once.
func (m dropinMaker) Dial(ctx context.Context, direction Direction, how dropin.Dialing) error {
	conn := m.broker.Connection
	conn.dialing = how

	first := conn.publish
	if direction == Consume {
		first = conn.consume
	}
	_, err := first.connect(ctx)

	return err
}

// NewSubscriber returns a subscriber that leaves the topology and the format of messages to the application.
func (m dropinMaker) NewSubscriber(c SubscriberConfig, settings dropin.Settings) (*Subscriber, error) {
	s, err := NewSubscriber(m.broker.Connection, c)
	if err != nil {
		return nil, err
	}
	s.dropin = &settings
	s.turnOf = settings.Turn

	return s, nil
}

// NewPublisher returns a publisher that routes only by its Topics, and lets the application declare them.
func (m dropinMaker) NewPublisher(c PublisherConfig, declare dropin.Declare) (*Publisher, error) {
	p, err := NewPublisher(m.broker.Connection, c)
	if err != nil {
		return nil, err
	}
	p.wire.declare = declare
	p.awaitsMarshaler = true

	return p, nil
}

// isDropin reports whether package sekaliamqp has made the publisher.
func (p *Publisher) isDropin() bool { return p.wire.declare != nil }

// transientQueues is a deprecated feature of RabbitMQ. A broker that denies it closes the connection of a client that uses it.
const transientQueues = "transient_nonexcl_queues"

var errTransientQueue = errors.New("the broker refuses a queue that is neither durable nor exclusive: set Queue.Durable " +
	"or Queue.Exclusive, or permit the deprecated feature " + transientQueues + " on the broker")

// declareBy runs the application's own declarations for a topic.
func (l *link) declareBy(ctx context.Context, declare dropin.Declare, topic string) error {
	err := l.declaring(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		return protect(func() error { return declare(ch, topic) })
	})
	refusal, refused := errors.AsType[*amqp.Error](err)
	if refused && refusal.Code == amqp.InternalError && strings.Contains(refusal.Reason, transientQueues) {
		err = errTransientQueue // the broker's own error would count as a broken connection, and be retried
	}
	if err != nil {
		return fmt.Errorf("declare topic %q: %w", topic, err)
	}

	return nil
}

// rejects reports whether an item must return to its queue, because no one takes what the Marshaler cannot read.
func (s *subscription) rejects(it *item) bool { return it.unreadable && s.dropin.Unreadable == nil }

// logUnreadable leaves the log to a service, which makes a dead letter.
func (s *subscription) logUnreadable(err error) {
	if s.dropin == nil {
		s.log.Error("the Marshaler cannot read a message, so DefaultMarshaler reads it", "err", err)
	} else if s.dropin.Unreadable == nil {
		s.log.Error("the Marshaler cannot read a message, so it returns to its queue", "err", err)
	}
}

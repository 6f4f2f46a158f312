package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/internal/dropin"
)

type linkedDropin = dropin.Link //nolint:unused // package dropin calls its method

// transientQueues is a deprecated feature of RabbitMQ. A broker that denies it closes the connection of a client that uses it.
const transientQueues = "transient_nonexcl_queues"

var errTransientQueue = errors.New("the broker refuses a queue that is neither durable nor exclusive: set Queue.Durable " +
	"or Queue.Exclusive, or permit the deprecated feature " + transientQueues + " on the broker")

// declareBy runs the application's own declarations for a topic.
func (l *link) declareBy(ctx context.Context, own *dropin.Settings, topic string) error {
	err := l.declaring(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		return protect(func() error { return own.Declare(ch, topic) })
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

// firstLink returns the link that transport.Connect dials. The other one is dialled only if something needs it.
func (c *Connection) firstLink() *link {
	if own := dropin.Of(&c.config); own != nil && own.Consumes {
		return c.consume
	}

	return c.publish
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

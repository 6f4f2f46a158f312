package rabbit

import (
	"context"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/internal/dropin"
)

type linkedDropin = dropin.Link //nolint:unused // package dropin calls its method

// declareBy runs the application's own declarations for a topic.
func (l *link) declareBy(ctx context.Context, own *dropin.Settings, topic string) error {
	err := l.declaring(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		return protect(func() error { return own.Declare(ch, topic) })
	})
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

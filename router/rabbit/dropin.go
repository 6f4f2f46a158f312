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

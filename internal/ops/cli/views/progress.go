package views

import (
	"context"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/port"
	transport "github.com/sekali-mq/sekali/middleware/broker"
)

// Counter counts the messages that the broker has stored.
type Counter struct{ atomic.Int64 }

// Count adds the messages that have no error, and returns errs.
func (c *Counter) Count(errs []error) []error {
	for _, err := range errs {
		if err == nil {
			c.Add(1)
		}
	}
	return errs
}

// CountedTopics is counted for any publisher.
type CountedTopics struct {
	transport.Publisher

	Sent *Counter
}

// PublishEach implements transport.Publisher.
func (c CountedTopics) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return c.Sent.Count(c.Publisher.PublishEach(ctx, topic, msgs...))
}

// PublishTopics is how the relay sends.
func (c CountedTopics) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return c.Sent.Count(port.PublishPage(ctx, c.Publisher, topics, msgs))
}

package port

import (
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// DeadLetters returns a subscriber for dead letter queues.
func DeadLetters(b broker.Broker, concurrency int) (message.Subscriber, error) {
	return b.Subscriber(broker.SubscriberConfig{Queues: true, Concurrency: concurrency})
}

// Unstorable returns the publisher for letters that the database refuses. Few services ever need their queues, so
// each is declared on first use.
func Unstorable(b broker.Broker) middleware.Confirmed {
	if d, ok := broker.As[broker.Declarer](b); ok {
		return declaring{d, b.ToQueues()}
	}

	return b.ToQueues()
}

type declaring struct {
	broker.Declarer

	queues broker.Publisher
}

func (d declaring) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	if err := d.Declare(ctx, "", queue); err != nil {
		return slices.Repeat([]error{err}, len(msgs))
	}

	return d.queues.PublishEach(ctx, queue, msgs...)
}

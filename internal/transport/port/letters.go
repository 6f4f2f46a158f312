package port

import (
	"context"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// DeadLetters returns a subscriber for dead letter queues.
func DeadLetters(b broker.Broker, concurrency int) (message.Subscriber, error) {
	return b.Subscriber(broker.SubscriberConfig{Queues: true, Concurrency: concurrency})
}

// Unstorable returns the publisher for letters that the database refuses. Few services ever need their queues, so
// each is declared on first use.
func Unstorable(b broker.Broker) broker.Publisher {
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

// LetterLimits is the optional interface of a transport whose dead letter queues can drop letters at a delivery limit.
type LetterLimits interface {
	// LimitHint says how the queue may lose letters, with the fix. It returns "" if there is no such risk, or no answer.
	LimitHint(ctx context.Context, queue string) string
	// SurvivesKill reports whether the letters that a killed reader holds are known to return to the queue.
	SurvivesKill(ctx context.Context, queue string) bool
}

// LimitHint returns the hint of a transport with LetterLimits, or "".
func LimitHint(ctx context.Context, b broker.Broker, queue string) string {
	if limits, ok := broker.As[LetterLimits](b); ok {
		return limits.LimitHint(ctx, queue)
	}

	return ""
}

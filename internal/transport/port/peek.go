package port

import (
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// peekPatience ends a Peek at a queue that has fewer messages than were counted, as when some have expired.
const peekPatience = 5 * time.Second

// peeker is a broker whose subscriber would change the order of a queue.
type peeker interface {
	Peek(ctx context.Context, queue string, n int) ([]message.Metadata, error)
}

// Peek returns the metadata of up to n messages at the head of a queue. It settles none, so the broker takes them back.
func Peek(ctx context.Context, b broker.Broker, queue string, n int) (head []message.Metadata, err error) {
	if own, ok := broker.As[peeker](b); ok && !TraitsOf(b).DatabaseQueues { // the transport cannot see the table
		return own.Peek(ctx, queue, n)
	}

	sub, err := b.Subscriber(broker.SubscriberConfig{Queues: true, Concurrency: n, Prefetch: n, CloseTimeout: time.Millisecond})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, sub.Close()) }()

	messages, err := sub.Subscribe(ctx, queue)
	for err == nil && len(head) < n {
		select {
		case msg, open := <-messages:
			if !open {
				return head, context.Cause(ctx)
			}
			head = append(head, msg.Metadata)
		case <-time.After(peekPatience):
			return head, nil
		}
	}

	return head, err
}

package letter

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/broker"
)

type queueKey struct{}

// ToQueue marks the context of a retry, a dead letter or a redrive: its topic is this queue, and it needs our
// headers. The mark reaches the transport through every wrapper of a publisher that passes contexts on.
func ToQueue(ctx context.Context, queue string) context.Context {
	return context.WithValue(ctx, queueKey{}, queue)
}

// IsQueue reports whether ToQueue has marked ctx for this topic.
func IsQueue(ctx context.Context, topic string) bool {
	queue, ok := ctx.Value(queueKey{}).(string)
	return ok && queue == topic
}

// ErrNotBegun marks a message whose turn came after its context had ended. It says nothing about its topic.
var ErrNotBegun = broker.NotSent.Errorf("the publish did not begin")

package stack_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// In mode Observe, a lost ack runs the handler again, so it must not wait.
func TestObservedDeliveryDoesNotCountAsClaimed(t *testing.T) {
	t.Parallel()
	for _, mode := range []inbox.Mode{inbox.Enforce, inbox.Observe} {
		var c stack.Options
		c.Mode = mode
		handle := newWorld(t).stack(c).Middleware(func(*message.Message) ([]*message.Message, error) { return nil, nil })

		var settlement inbound.Settlement
		ctx := inbound.With(t.Context(), inbound.Delivery{Settlement: &settlement})
		_, err := handle(message.NewMessageWithContext(ctx, "1", nil))
		testkit.Must(t, err)
		if claimed := settlement.Claimed.Load(); claimed != (mode == inbox.Enforce) {
			t.Errorf("mode %v: claimed is %t", mode, claimed)
		}
	}
}

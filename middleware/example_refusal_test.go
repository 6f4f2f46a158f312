package middleware_test

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/components/requestreply"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A refused request keeps its claim and its reply, but none of its writes.
func Example_refusal() {
	type reservation struct{ Item string }
	var backend requestreply.Backend[struct{}] // publishes to the outbox, with AckCommandErrors
	var reserve func(context.Context, *reservation) error

	handler := requestreply.NewCommandHandler("reserve", backend, func(ctx context.Context, r *reservation) error {
		return inbox.Savepoint(ctx, func(ctx context.Context) error { return reserve(ctx, r) })
	})
	_ = handler // add it to a command processor
}

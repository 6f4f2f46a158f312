package letter

import (
	"context"
	"sync/atomic"
)

// Passage tells our subscriber whether a delivery got through other middleware to its claim.
type Passage struct {
	// Accounted is true if the delivery reached our middleware, or was skipped with inbox.Skip.
	Accounted atomic.Bool
	// Claimed is true if a committed claim would skip another delivery, so that a lost ack costs nothing else.
	Claimed atomic.Bool
	// Batched is true if a batch has committed that claim. Its other messages are acknowledged at the same moment.
	Batched atomic.Bool
	// Chain is shared by the deliveries of a subscription.
	Chain *Chain
}

// Chain is what is known about the middleware of a subscription's handler.
type Chain struct {
	// Claims is true if our middleware is part of it.
	Claims atomic.Bool
	// Deduplicates is true if Watermill's Deduplicator comes before ours.
	Deduplicates atomic.Bool
}

// PassageOf returns the Passage of a message of our subscriber, or nil.
func PassageOf(ctx context.Context) *Passage {
	if d, ok := FromContext(ctx); ok {
		return d.Passage
	}
	return nil
}

// Package retention has the argument and the result of the private method Retain of a dlq.Letters, with which a service deletes
// its old claims and letters.
package retention

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config says how long claims and letters are kept. The zero value works.
type Config struct {
	// Claims are kept for this time, and longer if a letter needs them. Defaults to 30 days.
	Claims time.Duration
	// Letters are kept for this time after they were resolved or discarded. Defaults to 30
	// days.
	Letters time.Duration
	// Uncollected returns how many dead letters of a consumer's queue are not in the table
	// yet. While there are any, all claims of the consumer are kept, because it is not known
	// which ones they need. Defaults to nil: there are none.
	Uncollected func(ctx context.Context, c inbox.Consumer) (int64, error)
	// Unhandled returns the time of the oldest message that a consumer has yet to handle, or zero. Claims counts back
	// from then, because that message may be a duplicate. Defaults to nil: it counts back from now.
	Unhandled func(ctx context.Context, c inbox.Consumer) (time.Time, error)
	// Only chooses the consumers whose claims are deleted. Defaults to nil: all consumers, of any service.
	Only func(c inbox.Consumer) bool
	// Purged is called when a consumer is finished, or Busy. It is not called after an error, or if uncollected letters
	// or letters without a key have postponed the consumer's purge. Defaults to nil.
	Purged func(c inbox.Consumer, p inbox.Purged)
}

// Result is what a purge deleted and kept.
type Result struct {
	// Claims that were deleted, by inbox and consumer.
	Claims map[string]map[string]int64
	// Kept says in sentences which old claims were kept, and why.
	Kept []string
	// Letters that were deleted.
	Letters int64
}

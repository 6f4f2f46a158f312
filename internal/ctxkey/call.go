package ctxkey

import (
	"context"
	"time"
)

// Calling is the key under which the context of a delivery has its *Call.
type Calling struct{}

// Call is what package calls reports about one run to the code that settles the delivery.
type Call struct {
	Consumer  string // of the delivery
	LastError string // of the message's last failed run; it outlives the run

	Answered  bool          // the provider answered
	Failed    bool          // it was asked, and failed
	Costly    bool          // the failure will need an operator
	Throttled time.Duration // spent waiting for the rate limit

	// Conclude ends an open call before its message becomes a dead letter. It returns the reason for the letter, or
	// nil if it has found and committed the answer. It is nil if no call is open.
	Conclude func(reason error) error
}

// CallOf returns where to report a call of the consumer. It is never nil.
func CallOf(ctx context.Context, consumer string) *Call {
	if c, ok := ctx.Value(Calling{}).(*Call); ok && c.Consumer == consumer {
		return c
	}
	return new(Call)
}

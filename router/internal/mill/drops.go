package mill

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// lateWait is how long a handler's first dropped message waits for a call from another goroutine.
const lateWait = 250 * time.Millisecond

const droppedByMiddleware = "a middleware has dropped a message, which now counts as processed: " +
	"if it deduplicates, remove it; if it filters, return service.Skip, after any Retry and PoisonQueue"

var errRetryDropped = inbox.Permanent(errors.New("a middleware has dropped a retry without calling the handler: " +
	"if it deduplicates, remove it and redrive; if it filters, return service.Skip"))

// drops records why a handler's middleware returns nil without having called it. A filter does so, but also a
// middleware that leaves the call to a goroutine.
type drops struct {
	filters   atomic.Bool // no call has followed a drop within lateWait
	callsLate atomic.Bool // a call has followed a drop; overrules filters

	operators atomic.Pointer[history.Recorder] // nil in a test kit
}

// checkDrop returns nil if a message may commit although it has not reached the handler.
func (a *attempt) checkDrop(ctx context.Context, isRetry bool) error {
	seen := &a.handler.drops
	a.dropped.Store(true)

	if !isRetry && !seen.filters.Load() && !seen.callsLate.Load() {
		select {
		case <-ctx.Done(): // a late call fails the attempt
		case <-time.After(lateWait):
		}
	}
	if a.failure.Load() != nil {
		seen.callsLate.Store(true)
	}

	switch {
	case seen.callsLate.Load():
		return errNotAwaited
	case isRetry:
		return errRetryDropped
	case !seen.filters.Swap(true):
		a.logger.Warn(droppedByMiddleware, "handler", a.handler.Name)
		if operators := seen.operators.Load(); operators != nil {
			operators.Notify(history.Notice{Consumer: a.handler.Name, Text: droppedByMiddleware})
		}
	}

	return nil
}

// noteLateCall keeps the handler's later drops from being acknowledged. This message may have been already.
func (d *drops) noteLateCall(logger *slog.Logger, handler, id string) {
	d.callsLate.Store(true)
	logger.Error("a middleware called the handler after it had returned nil, so this message may have no effect: "+
		"wait for the handler", "handler", handler, "message_id", id)
}

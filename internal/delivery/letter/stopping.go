package letter

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// UntilStopping returns the context for everything that only waits with a message: for a
// database, or for the next retry. It has the values of ctx. It ends when the subscriber
// shuts down or has lost the channel of the delivery, because the message is then better
// off in its queue. The context of the message itself lives on, so that a running
// handler can finish.
//
// It does not end with a deadline that other middleware gave the message. Otherwise a message that fails would
// return to its queue each time, and its attempts would be forgotten.
func UntilStopping(ctx context.Context) (context.Context, context.CancelFunc) {
	if d, _ := broker.DeliveryOf(ctx); d.Stopping != nil {
		return waiting{d.Stopping, ctx}, func() {}
	}
	if _, limited := ctx.Deadline(); !limited {
		return ctx, func() {}
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})
	return lasting, func() { stop(); cancel() }
}

// waiting ends with one context and has the values of another one.
type waiting struct {
	context.Context //nolint:containedctx // only its end counts

	values context.Context //nolint:containedctx // of the message
}

func (w waiting) Value(key any) any {
	if v, ok := w.Context.Value(key).(context.Context); ok {
		return v // package context asks here how to cancel
	}
	return w.values.Value(key)
}

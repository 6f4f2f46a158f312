package sqlstore

import "context"

// Unwatched returns the context for a statement that the end of its transaction interrupts anyway. If ctx cannot end
// sooner, the driver need not watch it, which costs lib/pq a goroutine.
func Unwatched(ctx, transaction context.Context) context.Context {
	if ctx.Done() != transaction.Done() || ctx.Err() != nil {
		return ctx
	}
	return context.WithoutCancel(ctx)
}

package sqlstore

import "context"

// Unwatched returns the context for a statement that the end of its transaction interrupts anyway. If ctx cannot end
// sooner, the driver need not watch it, which costs lib/pq a goroutine.
func Unwatched(ctx, transaction context.Context) context.Context {
	if !endsWith(ctx, transaction) {
		return ctx
	}
	return context.WithoutCancel(ctx)
}

// unwatched is Unwatched for a statement of the session, if its driver watches the transaction.
func (s *session) unwatched(ctx context.Context) context.Context {
	if !s.store.d.WatchesTx {
		return ctx
	}
	if s.shortcut != nil && endsWith(ctx, s.ctx) { // its driver has no wrapper that would read the values
		return context.Background()
	}
	return Unwatched(ctx, s.ctx)
}

func endsWith(ctx, transaction context.Context) bool {
	return ctx.Done() == transaction.Done() && ctx.Err() == nil
}

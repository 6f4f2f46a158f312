package ctxkey

import (
	"context"
	"iter"
)

// OnPool is the key under which a context from inbox.OnPool has true.
type OnPool struct{}

// IsOnPool reports whether the statements of ctx are meant to run outside of any handler's transaction.
func IsOnPool(ctx context.Context) bool { return ctx.Value(OnPool{}) != nil }

// Nested is a Run that may be inside of the runs of other inboxes.
type Nested interface {
	// Handles is the sequence of HandlesOf.
	Handles(yield func(handle any) bool)
}

// HandlesOf returns the driver.Session.Handle of each run around ctx, innermost first. The run at which the loop
// stops counts as having used its transaction.
func HandlesOf(ctx context.Context) iter.Seq[any] {
	if run, ok := ctx.Value(Running{}).(Nested); ok {
		return run.Handles
	}
	return func(func(any) bool) {}
}

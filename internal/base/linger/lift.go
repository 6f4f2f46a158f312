package linger

import "context"

// Liftable returns a context that ends with parent. Until lift is called, it also ends with limit, and has its cause.
// Call release when the work is done.
func Liftable(parent, limit context.Context) (ctx context.Context, lift, release func()) {
	ctx, cancel := context.WithCancelCause(parent)
	unlink := context.AfterFunc(limit, func() { cancel(context.Cause(limit)) })

	return ctx, func() { unlink() }, func() { unlink(); cancel(nil) }
}

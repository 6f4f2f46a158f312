package driver

import (
	"context"
	"database/sql"
)

// RenameFunc moves other rows of a consumer, in the transaction that moves its claims. It is an alias, so that
// stores can also read it under RenameKey by its signature.
type RenameFunc = func(ctx context.Context, tx *sql.Tx) error

// WithRename returns a context for Admin.Rename that has fn under RenameKey.
func WithRename(ctx context.Context, fn RenameFunc) context.Context {
	return context.WithValue(ctx, RenameKey{}, fn)
}

// RenameOf returns the function that Admin.Rename must call, or nil.
func RenameOf(ctx context.Context) RenameFunc {
	fn, _ := ctx.Value(RenameKey{}).(RenameFunc)
	return fn
}

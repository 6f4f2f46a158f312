package driver

import (
	"context"
	"database/sql"
)

// RenameFunc moves other rows of a consumer, in the transaction that moves its claims.
type RenameFunc = func(ctx context.Context, tx *sql.Tx) error

type renameKey struct{}

// WithRename returns a context for Admin.Rename that has fn.
func WithRename(ctx context.Context, fn RenameFunc) context.Context {
	return context.WithValue(ctx, renameKey{}, fn)
}

// RenameOf returns the function that Admin.Rename must call, or nil.
func RenameOf(ctx context.Context) RenameFunc {
	fn, _ := ctx.Value(renameKey{}).(RenameFunc)
	return fn
}

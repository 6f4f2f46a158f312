// Package ctxkey has the context keys by which our packages pass things to each other, and their typed accessors.
// Users and stores do not need them. Keys that a store needs are in package driver.
package ctxkey

import "context"

// Claim is the key under which the context of a message has its inbox.Claim. inbox.Current reads it.
type Claim struct{}

// Running is the key under which a handler's context has its Run.
type Running struct{}

// Run is the transaction of a handler.
type Run interface {
	// AfterCommit calls fn after the commit, and never after a rollback. fn must not block.
	AfterCommit(fn func())
	// Holds reports whether the transaction made the claim of a stored key.
	Holds(key string) bool
	// Suspect notes a table of ours that may be the reason if the run fails.
	Suspect(table Prober)
	// DiscountUse says that one request for the transaction was ours, not the handler's.
	DiscountUse()
	// Abort fails the run even if the handler drops err.
	Abort(err error)
}

// Controller is a handle outside database/sql that runs statements such as SAVEPOINT.
type Controller interface {
	Control(ctx context.Context, statement string) error
}

// Prober is one of our tables. Its values must be comparable.
type Prober interface {
	// Probe returns nil if the table accepts rows. It needs a connection, so it is called after the rollback.
	Probe(ctx context.Context) error
}

// RunOf returns the Run of a handler's context.
func RunOf(ctx context.Context) (Run, bool) {
	run, ok := ctx.Value(Running{}).(Run)
	return run, ok
}

type metadataKey struct{}

// Metadata is that of a Watermill message.
type Metadata map[string]string

// WithMetadata gives a handler's context the metadata of its message.
func WithMetadata(ctx context.Context, m map[string]string) context.Context {
	return context.WithValue(ctx, metadataKey{}, Metadata(m))
}

// MetadataOf returns the metadata of a handler's message, or nil.
func MetadataOf(ctx context.Context) Metadata {
	m, _ := ctx.Value(metadataKey{}).(Metadata)
	return m
}

// Redelivered is the key under which the context of a delivery has the broker's flag, as a bool.
type Redelivered struct{}

// IsRedelivered reports whether the broker may have delivered the same copy of the message before.
func IsRedelivered(ctx context.Context) bool {
	again, _ := ctx.Value(Redelivered{}).(bool)
	return again
}

type lastKey struct{}

// WithLast notes that the handler has returned: only COMMIT comes after what is written with this context.
func WithLast(ctx context.Context) context.Context { return context.WithValue(ctx, lastKey{}, true) }

// IsLast reports whether ctx comes from WithLast.
func IsLast(ctx context.Context) bool { return ctx.Value(lastKey{}) != nil }

// LaterKey is the key of a Later. A transaction that the handler begins hides it, so the innermost of the two counts.
type LaterKey struct{}

// Later calls fn in the transaction that writes the answer of a call. It returns an error if the call's handler has
// returned already.
type Later func(fn func(ctx context.Context) error) error

// WithLater returns the context for the handler of a call.
func WithLater(ctx context.Context, later Later) context.Context {
	return context.WithValue(ctx, LaterKey{}, later)
}

// LaterOf returns the Later of a call's handler.
func LaterOf(ctx context.Context) (Later, bool) {
	later, ok := ctx.Value(LaterKey{}).(Later)
	return later, ok
}

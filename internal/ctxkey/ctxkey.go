// Package ctxkey has the context keys by which our packages pass things to each other, and their typed accessors.
// Users and stores do not need them. Keys that a store needs are in package driver.
package ctxkey

import "context"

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

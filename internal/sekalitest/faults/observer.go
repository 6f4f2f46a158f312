package faults

import (
	"context"

	"github.com/sekali-mq/sekali/internal/core/message/encodetrace"
)

// Observer sees what a service does for one delivery.
type Observer interface {
	// Observe runs the middleware and the handler.
	Observe(ctx context.Context, run func(ctx context.Context) error) error
	// Reached notes that a handler is about to run.
	Reached(handler string)
	// MayGiveUp reports whether the failure handler may run after this error of the handler.
	MayGiveUp(cause error) bool
}

type observerKey struct{}

// ObserverOf returns the Observer of a message that a [Broker] has delivered, or nil for any other context.
func ObserverOf(ctx context.Context) Observer {
	o, _ := ctx.Value(observerKey{}).(Observer)
	return o
}

// withTurn returns a context whose handlers and encoded messages are reported to t.
func withTurn(ctx context.Context, t *turn) context.Context {
	return encodetrace.With(context.WithValue(ctx, observerKey{}, t), t.noteEncoded)
}

// Package linger gives a step that must not be interrupted some time to finish after its context has ended.
package linger

import (
	"context"
	"time"
)

// Context returns a context with the values of ctx that ends d after ctx, or when cancel is called.
func Context(ctx context.Context, d time.Duration) (later context.Context, cancel context.CancelFunc) {
	later, end := context.WithCancel(context.WithoutCancel(ctx))
	unwatch := context.AfterFunc(ctx, func() { time.AfterFunc(d, end) })

	return later, func() { unwatch(); end() }
}

package inbound

import "context"

// Worker is a delivery's share of its subscriber's concurrency.
type Worker interface {
	// Yield lets another delivery have the worker while wait runs, and returns when this one has a worker again. wait
	// must be short: the delivery keeps its share of the prefetch.
	Yield(wait func())
}

// Parker lets other deliveries go on while one cannot publish its retry or dead letter.
type Parker interface {
	// Park reports whether the broker blocks publishers before ctx ends. The delivery then gives up its worker and its
	// share of the prefetch, within limits. Its handler must not run again.
	Park(ctx context.Context) (blocked bool)
	// ParkNow parks the delivery although the broker does not block publishers.
	ParkNow()
}

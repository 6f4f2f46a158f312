package inbound

import (
	"context"
	"time"
)

// A Probe returns why a consumer can process no message at present, or nil. It needs no delivery.
type Probe func(ctx context.Context) error

// Consumer is what a subscription knows of the code that processes its messages. The zero value knows nothing.
type Consumer struct {
	Probe Probe
	// ProbeTable fails while the table of the consumer's retries takes no rows. It is nil for a consumer without that table,
	// which therefore cannot take a delivery with NeedsStoring.
	ProbeTable Probe
	// Pause returns why the circuit breaker is open, or nil. Unlike Probe, it asks no server and changes nothing. It is
	// nil for a consumer without a circuit breaker.
	Pause func() error
	// AwaitDatabase returns nil as soon as the database accepts work. If it accepts none for at least patience, it opens
	// the circuit breaker and returns why. Unlike Probe, it does not take a busy pool for an outage. It is nil if Pause is.
	AwaitDatabase func(ctx context.Context, patience time.Duration) error
}

// Keeper protects a delivery from the delivery limit of its queue, while it waits through no fault of its own. A quorum
// queue counts each return, and at the limit drops the message unless the queue has a dead letter exchange.
type Keeper interface {
	// WaitsFor says that the delivery waits until the consumer's probe passes. If that takes long, its subscription leaves
	// the queue until then.
	WaitsFor(consumer Consumer)
	// Collected says that the delivery is a dead letter, and that its handler is the collector. From then on, its
	// subscription returns no delivery that has a count, and passes on what it has prefetched when it stops.
	Collected()
	// Renew publishes a copy to the end of the delivery's queue, where its count begins anew. If it returns true, the
	// broker has confirmed the copy, and the caller must acknowledge the delivery. dead says that it is a dead letter.
	Renew(dead bool) (renewed bool)
}

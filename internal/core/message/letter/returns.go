package letter

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// Only tests change these limits.
var (
	// MaxWait limits how long a delivery waits unacknowledged. It is half of RabbitMQ's default consumer timeout, after
	// which the broker closes the channel.
	MaxWait = 15 * time.Minute
	// LeaveAfter is how long a delivery waits for a lost database before its consumer leaves the queue, so that another
	// instance gets it. Shorter outages, such as most failovers, cost no return.
	LeaveAfter = 30 * time.Second
	// SuspendAfter replaces LeaveAfter where leaving is not known to be harmless. It is also the least time before a consumer
	// leaves again with returned messages, so that a flapping database does not use up a delivery limit.
	SuspendAfter = 10 * time.Minute
)

// RenewAt is the delivery count from which a message is renewed: half of RabbitMQ 4's default delivery limit.
const RenewAt = 10

// A Probe returns why a consumer can process no message at present, or nil. It needs no delivery.
type Probe func(ctx context.Context) error

// Consumer is what a subscription knows of the code that processes its messages. The zero value knows nothing.
type Consumer struct {
	Probe Probe
	// Pause returns why the circuit breaker is open, or nil. Unlike Probe, it asks no server and changes nothing. It is
	// nil for a consumer without a circuit breaker.
	Pause func() error
	// AwaitDatabase returns nil as soon as the database accepts work. If it accepts none for at least patience, it opens
	// the circuit breaker and returns why. Unlike Probe, it does not take a busy pool for an outage. It is nil if Pause is.
	AwaitDatabase func(ctx context.Context, patience time.Duration) error
	// WatchBroker shows operators when a connection to the broker is not ready. It is nil if Pause is.
	WatchBroker func(connection any, ready func() error)
}

// Handler is the code that has got a delivery.
type Handler interface {
	Consumer() Consumer
}

// Keeper protects a delivery from the delivery limit of its queue, while it waits through no fault of its own. A quorum
// queue counts each return, and at the limit drops the message unless the queue has a dead letter exchange.
type Keeper interface {
	// HandledBy introduces the consumer to a subscription that does not know it yet, as on the user's own router.
	HandledBy(handler Handler)
	// WaitsFor says that the delivery waits until the consumer's probe passes. If that takes long, its subscription leaves
	// the queue until then. If the broker has ended the subscription already, WaitsFor may itself wait for the probe.
	WaitsFor(consumer Consumer)
	// Collected says that the delivery is a dead letter, and that its handler is the collector. From then on, its
	// subscription returns no delivery that has a count, and passes on what it has prefetched when it stops.
	Collected()
	// Renew publishes a copy to the end of the delivery's queue, where its count begins anew. If it returns true, the
	// broker has confirmed the copy, and the caller must acknowledge the delivery. dead says that it is a dead letter.
	Renew(dead bool) (renewed bool)
}

// Returns is how a message stands towards the delivery limit of its queue. It is zero unless package rabbit consumed
// the message, and its methods then do nothing.
type Returns struct {
	// Count is the number of returns that the queue has counted.
	Count int64
	// NeedsStoring is Delivery.NeedsStoring.
	NeedsStoring bool

	keeper Keeper
}

// ReturnsOf returns the Returns of the message that ctx belongs to.
func ReturnsOf(ctx context.Context) Returns {
	d, ok := FromContext(ctx)
	if !ok {
		d, ok = inbound.From(ctx).Origin.(*Delivery)
	}
	if !ok || d.Keeper == nil {
		return Returns{}
	}
	return ReturnsFor(d)
}

// ReturnsFor returns the Returns of a delivery.
func ReturnsFor(d *Delivery) Returns {
	r := Returns{keeper: d.Keeper, NeedsStoring: d.NeedsStoring}
	if d.Redelivered { // otherwise a producer or an earlier queue has set the header
		r.Count, _ = Int(d.Headers["x-delivery-count"])
	}
	return r
}

// NearLimit reports whether the message should be renewed before it waits or returns again.
func (r Returns) NearLimit() bool { return r.Count >= RenewAt }

// HandledBy implements Keeper.
func (r Returns) HandledBy(handler Handler) {
	if r.keeper != nil {
		r.keeper.HandledBy(handler)
	}
}

// WaitsFor implements Keeper.
func (r Returns) WaitsFor(consumer Consumer) {
	if r.keeper != nil {
		r.keeper.WaitsFor(consumer)
	}
}

// Collected implements Keeper.
func (r Returns) Collected() {
	if r.keeper != nil {
		r.keeper.Collected()
	}
}

// Renew implements Keeper.
func (r Returns) Renew(dead bool) (renewed bool) { return r.keeper != nil && r.keeper.Renew(dead) }

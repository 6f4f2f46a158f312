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

// Returns is how a message stands towards the delivery limit of its queue. It is zero unless package rabbit consumed
// the message, and its methods then do nothing.
type Returns struct {
	// Count is the number of returns that the queue has counted.
	Count int64
	// NeedsStoring is inbound.AMQP.NeedsStoring.
	NeedsStoring bool

	keeper inbound.Keeper
}

// ReturnsOf returns the Returns of the message that ctx belongs to.
func ReturnsOf(ctx context.Context) Returns { return ReturnsFor(inbound.From(ctx).Kept()) }

// ReturnsFor returns the Returns of a delivery. d may be nil.
func ReturnsFor(d *inbound.AMQP) Returns {
	if d == nil {
		return Returns{}
	}

	r := Returns{keeper: d.Keeper, NeedsStoring: d.NeedsStoring}
	if d.Redelivered { // otherwise a producer or an earlier queue has set the header
		r.Count, _ = Int(d.Headers["x-delivery-count"])
	}
	return r
}

// NearLimit reports whether the message should be renewed before it waits or returns again.
func (r Returns) NearLimit() bool { return r.Count >= RenewAt }

// WaitsFor implements inbound.Keeper.
func (r Returns) WaitsFor(consumer inbound.Consumer) {
	if r.keeper != nil {
		r.keeper.WaitsFor(consumer)
	}
}

// Collected implements inbound.Keeper.
func (r Returns) Collected() {
	if r.keeper != nil {
		r.keeper.Collected()
	}
}

// Renew implements inbound.Keeper.
func (r Returns) Renew(dead bool) (renewed bool) { return r.keeper != nil && r.keeper.Renew(dead) }

package reconcile

import (
	"context"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// HasKeyLanes reports whether a rule gives the consumer's messages their lanes, which then wait in its database.
func (c *Comparison) HasKeyLanes() bool { return c.Traits.LaneRule != "" && c.Site.Link != nil }

// Table returns the consumer's queue in table sekali_queued. HasKeyLanes must be true.
func (c *Comparison) Table() queued.Queue {
	return queued.NewQueue(c.Site.Link.Outbox, c.Broker, c.Queue)
}

// KeyLaneOf returns "" unless the consumer's rule finds a lane in the message, which needs its body.
func (c *Comparison) KeyLaneOf(m *Kept) string {
	if c.laneRule == nil {
		return ""
	}
	found, _ := inbox.ReadKey(c.laneRule, c.view(m))

	return wire.Bounded(found.Key)
}

// IsStored reports whether a message was in table sekali_queued when the consumer's queue was last read.
func (c *Comparison) IsStored(m *Kept) bool { return c.state != nil && c.state.stored[m.EventID()] }

// IsBlocked reports whether a message waited behind a failure of its key lane at the last ReadBlocked. It has then reached
// its consumer, but has neither a claim nor a receipt.
func (c *Comparison) IsBlocked(m *Kept) bool { return c.blocked[m.EventID()] }

// ReadBlocked updates IsBlocked. Each read of the consumer's queue does that, too.
func (c *Comparison) ReadBlocked(ctx context.Context) (err error) {
	if c.HasKeyLanes() {
		c.blocked, err = c.Table().BlockedEvents(ctx, c.Site.Restore.Phase != recovery.Done)
	}

	return err
}

// storedEvents also reads the table of a consumer without KeepSent.
func (c *Comparison) storedEvents(ctx context.Context) (map[string]bool, error) {
	switch {
	case c.Site.Store != nil:
		return c.Site.Store.QueuedEvents(ctx, c.Queue)
	case c.Site.Link != nil && c.Traits.DatabaseQueues:
		return queued.EventIDs(ctx, c.Site.Link.Outbox, c.Queue)
	}

	return nil, nil
}

package tablequeue

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// cachedLanes limits one lookup. With more lanes in the table, each message asks about its own lane.
	cachedLanes = 256
	// sharedFrom is how many messages must have arrived together for a lookup to be worth its cost.
	sharedFrom = 8
	// timeSaved is about what a lookup saves each message. A lookup that takes longer than it saves is a waste.
	timeSaved = 2 * time.Millisecond
)

// laneOf returns the lane that a retry of the message would block, or "".
func (u *queue) laneOf(msg *message.Message) string {
	if u.consumer.Load().Numbered {
		return ""
	}
	d, _ := broker.DeliveryOf(msg.Context())

	return d.Lane
}

// laneCache knows which lanes of a queue may have rows, so that most messages need no query.
//
// A broker gives a lane to one process at a time, and that process stores a retry before its ack. So the rows that a
// message must wait for were either stored before the message was received, or are stored by this process.
//
// A lookup reads the lanes of the whole queue, and during a backup also all rows that were deleted since it began. So
// messages share a lookup only if many have arrived together, and lookups are quick. Otherwise each asks about its
// own lane.
type laneCache struct {
	reading sqldb.Mutex // one lookup at a time

	mu        sync.Mutex
	readAt    time.Time                   // when the last lookup began
	lanes     map[queued.LaneID]time.Time // when each was last known to have rows
	partialAt time.Time                   // when a lane last found no room in lanes
	burst     burst
}

// burst counts the messages that were received together, and so can share a single query for the queue's lanes.
type burst struct {
	until    time.Time // the messages were received before this time
	size     int
	previous int // the size of the burst before
	wasted   backoff.Budget
}

// join counts a message, and reports whether a lookup is likely to serve enough messages.
func (b *burst) join(received time.Time) bool {
	if !received.Before(b.until) {
		*b = burst{until: time.Now(), previous: b.size, wasted: b.wasted}
	}
	b.size++

	return max(b.size, b.previous) >= sharedFrom && b.wasted.Allows()
}

// noteLookup takes the beginning of a lookup that has just ended.
func (b *burst) noteLookup(began time.Time) {
	served := max(b.size, b.previous)
	if time.Since(began) > time.Duration(served)*timeSaved {
		b.wasted.Spend(began)
	} else {
		b.wasted = backoff.Budget{}
	}
}

// add notes a retry that this process has stored.
func (c *laneCache) add(lane queued.LaneID) {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch {
	case c.lanes == nil: // the first lookup will find the retry
	case len(c.lanes) >= 2*cachedLanes: // only a lookup removes lanes
		c.partialAt = time.Now()
	default:
		c.lanes[lane] = time.Now()
	}
}

// mayHave reports whether the lane of a row may have rows. It reads the table if the last lookup began before received.
func (c *laneCache) mayHave(ctx context.Context, u queued.Queue, r queued.Row, received time.Time) (bool, error) {
	if received.IsZero() {
		received = time.Now()
	}
	c.mu.Lock()
	shares := c.burst.join(received)
	c.mu.Unlock()

	if maybe, fresh := c.answer(r, received); fresh {
		return maybe, nil
	}
	if !shares { // the caller's Head asks about this lane alone
		return true, nil
	}

	c.reading.Lock()
	defer c.reading.Unlock()
	if maybe, fresh := c.answer(r, received); fresh {
		return maybe, nil
	}

	err := c.read(ctx, u)
	maybe, _ := c.answer(r, received)

	return maybe, err
}

func (c *laneCache) answer(r queued.Row, received time.Time) (maybe, fresh bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if len(c.lanes) > 0 {
		_, maybe = c.lanes[r.LaneID()]
	}
	partial := !c.partialAt.Before(c.readAt)

	return maybe || partial, c.readAt.After(received)
}

func (c *laneCache) read(ctx context.Context, u queued.Queue) (err error) {
	c.mu.Lock()
	began, wasEmpty := time.Now(), len(c.lanes) == 0
	if c.lanes == nil {
		c.lanes = make(map[queued.LaneID]time.Time)
	}
	c.mu.Unlock()

	var found []queued.LaneID
	if !wasEmpty || !u.HasNoLanes(ctx) {
		if found, err = u.Lanes(ctx, cachedLanes); err != nil {
			return err
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.lanes, func(_ queued.LaneID, known time.Time) bool { return known.Before(began) })
	for _, lane := range found {
		c.lanes[lane] = began
	}
	c.readAt = began
	c.burst.noteLookup(began)
	if len(found) == cachedLanes {
		c.partialAt = time.Now()
	}

	return nil
}

package tablequeue

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// cachedLanes limits one lookup. With more lanes in the table, each message asks about its own lane.
const cachedLanes = 256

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
type laneCache struct {
	reading sqldb.Mutex // one lookup at a time

	mu      sync.Mutex
	readAt  time.Time                   // when the last lookup began
	lanes   map[queued.LaneID]time.Time // when each was last known to have rows
	partial bool                        // the lookup found more than cachedLanes
}

// add notes a retry that this process has stored.
func (c *laneCache) add(lane queued.LaneID) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.lanes != nil { // otherwise the first lookup will find the retry
		c.lanes[lane] = time.Now()
	}
}

// mayHave reports whether the lane of a row may have rows. It reads the table if the last lookup began before received.
func (c *laneCache) mayHave(ctx context.Context, u queued.Queue, r queued.Row, received time.Time) (bool, error) {
	if received.IsZero() {
		received = time.Now()
	}
	if maybe, fresh := c.answer(r, received); fresh {
		return maybe, nil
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

	return maybe || c.partial, c.readAt.After(received)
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
	c.readAt, c.partial = began, len(found) == cachedLanes

	return nil
}

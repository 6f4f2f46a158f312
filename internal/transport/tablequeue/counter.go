package tablequeue

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

const (
	// fewRows is the size below which each count is current.
	fewRows = 1000
	// A BehindCounter reads about so many index entries a second in the long run: busyRate while this process writes to
	// the queue, and idleRate while only other processes can change the count.
	busyRate = 10_000
	idleRate = 100
)

// BehindCounter repeatedly counts the rows behind the fronts of a queue's lanes. The table has no bound, so it repeats a
// large count less often: a million rows every 100 seconds, or every three hours in an idle process. It is not safe for
// concurrent use.
type BehindCounter struct {
	count  func(ctx context.Context, limit int64) (int64, error)
	writes *atomic.Int64 // see queue.writes

	// These fields describe the last full count.
	rows           int64
	seenWrites     int64
	busyAt, idleAt time.Time // when it is repeated
}

// BehindCounter returns a new counter for a queue.
func (b *Broker) BehindCounter(queue string) *BehindCounter {
	u := b.queue(queue)

	return &BehindCounter{count: u.CountBehind, writes: &u.writes}
}

// Count is current if there are few rows, so the end of a backlog shows at once. After an error, it returns the latest count.
func (c *BehindCounter) Count(ctx context.Context) int64 {
	first, err := c.count(ctx, fewRows)
	switch {
	case err != nil:
	case first < fewRows:
		c.Reset()
		c.rows = first
	case c.isStale():
		c.countAll(ctx)
	}

	return c.rows
}

func (c *BehindCounter) isStale() bool {
	if c.writes.Load() != c.seenWrites {
		return !time.Now().Before(c.busyAt)
	}

	return !time.Now().Before(c.idleAt)
}

func (c *BehindCounter) countAll(ctx context.Context) {
	c.seenWrites = c.writes.Load()
	all, err := c.count(ctx, 0)
	if err != nil { // it may have timed out
		c.rows = max(c.rows, fewRows)
		c.busyAt = time.Now().Add(5 * time.Minute)
		c.idleAt = c.busyAt

		return
	}

	c.rows = all
	c.busyAt = time.Now().Add(time.Duration(all/busyRate) * time.Second)
	c.idleAt = time.Now().Add(time.Duration(all/idleRate) * time.Second)
}

// Reset is Count for a queue that is known to be empty.
func (c *BehindCounter) Reset() { *c = BehindCounter{count: c.count, writes: c.writes} }

// EmptyQueues returns the named queues that have no rows. After an error, it has none.
func (b *Broker) EmptyQueues(ctx context.Context, names []string) map[string]bool {
	queues := make([]queued.Queue, len(names))
	for i, name := range names {
		queues[i] = b.queue(name).Queue
	}
	found, err := queued.Empty(ctx, b.db, queues)
	if err != nil {
		return nil
	}

	empty := make(map[string]bool)
	for i, name := range names {
		empty[name] = found[i]
	}

	return empty
}

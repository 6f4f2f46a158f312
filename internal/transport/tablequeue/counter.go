package tablequeue

import (
	"context"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

const (
	// fewRows is the size below which each count is current.
	fewRows = 1000
	// One call of BehindCounter.Count goes on for about so many index entries: busyStep after this process has written to
	// the queue, and idleStep while only other processes can change the count.
	busyStep = 200_000
	idleStep = 2000
)

// BehindCounter repeatedly counts the rows behind the fronts of a queue's lanes. The table has no bound, so a large count
// takes several calls, each of which reads a fixed number of rows. With a call every 20 seconds, a million rows take 100
// seconds, or three hours in an idle process. It is not safe for concurrent use.
type BehindCounter struct {
	count  func(ctx context.Context, after queued.BehindCursor, limit int64) (int64, queued.BehindCursor, error)
	writes *atomic.Int64 // see queue.writes

	complete countPass // the last pass that has reached the end
	current  countPass
}

// countPass is one count of all rows.
type countPass struct {
	rows   int64
	writes int64 // BehindCounter.writes at its beginning
	cursor queued.BehindCursor
}

// BehindCounter returns a new counter for a queue.
func (b *Broker) BehindCounter(queue string) *BehindCounter {
	u := b.queue(queue)

	return &BehindCounter{count: u.CountBehind, writes: &u.writes}
}

// Count is current if there are few rows, so the end of a backlog shows at once. After an error, it returns the latest count.
func (c *BehindCounter) Count(ctx context.Context) int64 {
	first, _, err := c.count(ctx, queued.BehindCursor{}, fewRows)
	switch {
	case err != nil:
	case first < fewRows:
		c.Reset()
		c.complete.rows = first
	default:
		c.step(ctx)
	}

	return max(first, c.complete.rows, c.current.rows)
}

// step continues the current pass. After an error, the next call tries again.
func (c *BehindCounter) step(ctx context.Context) {
	writes := c.writes.Load()
	if c.current.rows == 0 {
		c.current.writes = writes
	}

	limit := int64(idleStep)
	if c.complete.rows < fewRows || writes != c.complete.writes {
		limit = busyStep
	}
	n, last, err := c.count(ctx, c.current.cursor, limit+1) // one more shows whether the pass ends
	if err != nil {
		return
	}

	c.current.rows += n
	c.current.cursor = last
	if n <= limit {
		c.complete = c.current
		c.current = countPass{}
	}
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

package outbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/once"
)

const (
	// longestTurn is how long a relay sends its own backlog while messages wait for another instance.
	longestTurn = 3 * time.Second
	// strandedAfter is how long a message may wait for another instance before that is an error.
	strandedAfter = 2 * leaseTime
)

// turn is what a relay knows of the messages whose publisher only another instance may have. Such a relay sends what it
// can, and then yields the lease. So instances with different publishers take turns, and one that has all keeps the lease.
type turn struct {
	endsAt   time.Time // zero unless such a message waits
	caughtUp bool      // the last page reached the end of the table

	oldestID int64            // of the first such message of the last turn
	errorAt  time.Time        // when that message is logged as an error, if it is still there
	logged   once.Set[string] // the reasons
}

func (t *turn) isOver() bool {
	return !t.endsAt.IsZero() && (t.caughtUp || time.Now().After(t.endsAt))
}

// noteNoPublisher takes a row that has failed with port.ErrNoPublisher.
func (r *relay) noteNoPublisher(ctx context.Context, waiting *row, err error) {
	t := &r.turn
	if reason := err.Error(); t.logged.First(reason) {
		r.log.InfoContext(ctx, "outbox: the relay leaves messages to an instance that has their publisher", "reason", reason)
	}
	if !t.endsAt.IsZero() {
		return
	}

	now := time.Now()
	t.endsAt = now.Add(longestTurn)
	switch {
	case waiting.id != t.oldestID:
		t.oldestID = waiting.id
		t.errorAt = now.Add(strandedAfter)
	case now.After(t.errorAt):
		t.errorAt = now.Add(strandedAfter)
		r.log.ErrorContext(ctx, "outbox: messages wait, and will be sent later", "topic", decode(waiting.topic), "err", err)
	}
}

// yield leaves the lease free until each relay that stands by has asked for it.
func (r *relay) yield(ctx context.Context) {
	r.turn.endsAt = time.Time{}
	r.expire(ctx)
	_ = backoff.Sleep(ctx, offerTime)
	r.table.rewind()
	r.parked.rewind()
}

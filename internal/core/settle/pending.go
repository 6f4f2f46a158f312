package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A message is pending if its handler has returned service.NotYet: a payment has come before its order, or is not settled
// yet. That is no failure, so it costs no attempt, and neither operators nor the circuit breaker count it. Only the time
// limits the wait. pending.go in package queued explains how the message lets the rest of its lane pass.

const (
	// shortestPending keeps a handler from polling in a hot loop.
	shortestPending = 100 * time.Millisecond
	// A run that is more than lateGrace behind its time gets another lateGrace. The service was stopped, or the lane was
	// blocked, so what the message waits for may be the next message in the queue.
	lateGrace = time.Minute
)

func isPending(out inbox.Outcome, err error) bool {
	return out == inbox.Later && inbox.ClassOf(err) == driver.Plain && errors.Is(err, txn.ErrNotYet)
}

// nextPending returns the wait after a run that has asked for a delay, or reports that the time is over. firstRun is the
// time of the message's first run that did not commit. It depends on nothing but its arguments.
func (p Policy) nextPending(last wire.Pending, asked time.Duration, firstRun, now time.Time) (next wire.Pending, over bool) {
	next = last
	if last.Since.IsZero() {
		next.Since = now
		next.Until = firstRun.Add(p.RetryWindow())
	}
	if last.Waits() && now.Sub(last.Due) > lateGrace {
		next.Until = times.Later(next.Until, now.Add(lateGrace))
	}

	next.Due = now.Add(max(min(asked, next.Until.Sub(now)), shortestPending))

	return next, !now.Before(next.Until)
}

// decidePending is Delivery.decide for a pending message.
func (d *Delivery) decidePending(err error) decision {
	now := time.Now()
	firstRun := now
	if !d.facts.FirstFailure.IsZero() {
		firstRun = d.facts.FirstFailure
	}
	asked, _ := inbox.RetryDelay(err)

	wait, over := d.config.Policy.nextPending(d.facts.Pending, asked, firstRun, now)
	d.facts.Waits = 0
	if !over {
		return decision{action: delay, wait: wait.Due.Sub(now), pending: wait, reason: err, bypassesBreaker: true}
	}

	reason := fmt.Errorf("gave up after the time for retries: %w", err)
	d.tally.Fail(d.claim.Key, d.facts.Attempts == 0, inbox.Event{Outcome: inbox.Failed, Err: err}.Cause(), err)

	return decision{action: deadLetter, pending: wait, reason: reason, bypassesBreaker: true}
}

// factsFor returns the facts with which the message is stored. After a failure, a message that was pending keeps its place
// and its time limit, but blocks its lane as any retry does.
func (d *Delivery) factsFor(next decision) wire.Facts {
	facts := d.facts
	facts.Pending.Due = time.Time{}
	if next.pending.Waits() {
		facts.Pending = next.pending
	}

	return facts
}

// notePending follows the storing of a pending message.
func (d *Delivery) notePending(ctx context.Context, next decision) {
	if s := d.in.Settlement; s != nil {
		s.PendingFor.Store(int64(next.wait))
	}

	level := slog.LevelDebug
	if d.facts.Pending.Since.IsZero() {
		level = slog.LevelInfo
	}
	d.log().Log(ctx, level, "message is pending", "wait", next.wait, "until", next.pending.Until, "err", next.reason)
}

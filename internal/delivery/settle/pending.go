package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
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
	// For the same reason, a message outlasts its time while its queue has a backlog, and polls every backlogPoll at least. A
	// queue may always have one, so that ends after backlogLimit, or after the time of the retry schedule if that is longer.
	backlogPoll  = 10 * time.Second
	backlogLimit = time.Hour
)

func isPending(err error) bool {
	return inbox.ClassOf(err) == driver.Plain && errors.Is(err, txn.ErrNotYet)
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
	if d.inReplay() { // on some brokers, a replayed message has no lane whose commits would wake it
		asked = min(asked, time.Second)
	}

	wait, over := d.config.Policy.nextPending(d.facts.Pending, asked, firstRun, now)
	if over && d.awaitsBacklog(wait.Until, now) {
		over = false
		wait.Due = now.Add(max(min(asked, backlogPoll), shortestPending))
	}
	d.facts.Waits = 0
	if !over {
		return decision{action: delay, wait: wait.Due.Sub(now), pending: wait, reason: err, bypassesBreaker: true}
	}

	reason := fmt.Errorf("gave up after the time for retries: %w", err)
	d.tally.Fail(d.claim.Key, d.facts.Attempts == 0, inbox.Event{Outcome: inbox.Failed, Err: err}.Cause(), err)

	return decision{action: deadLetter, pending: wait, reason: reason, bypassesBreaker: true}
}

// awaitsBacklog reports whether a message whose time is over must wait for its queue, which may have what it needs. The last
// messages of a backlog are prefetched, and no longer counted, so the wait lasts a little longer than the backlog.
func (d *Delivery) awaitsBacklog(until, now time.Time) bool {
	window := d.config.Policy.RetryWindow()
	if d.config.HasBacklog == nil || now.Sub(until) > max(window, backlogLimit) {
		return false
	}

	return now.Sub(d.backlog.lastSeen(d.ctx, d.config.HasBacklog)) < min(window, lateGrace)
}

// backlogWatch lets the pending messages of a consumer share their questions to the broker.
type backlogWatch struct {
	mu      sync.Mutex
	askedAt time.Time
	seenAt  time.Time
}

// lastSeen returns when the queue was last seen with a backlog, or zero.
func (w *backlogWatch) lastSeen(ctx context.Context, hasBacklog func(context.Context) bool) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()

	if time.Since(w.askedAt) >= time.Second {
		if hasBacklog(ctx) {
			w.seenAt = time.Now()
		}
		w.askedAt = time.Now()
	}

	return w.seenAt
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

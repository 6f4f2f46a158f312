package inbox

import (
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// count adds the outcome of a run to the history.
func (r *run) count(out Outcome, err error) {
	if errors.Is(err, ErrNotRegistered) {
		return
	}

	switch t := r.inbox.recorder.Tally(r.claim.Consumer); {
	case out == Processed:
		t.Count(history.Counts{Processed: 1})
	case out == Duplicate:
		t.Count(history.Counts{Duplicate: 1})
	case t.Settled.Load(): // by a retry policy, or by package endpoint
	case out == Unclaimed:
		t.Count(history.Counts{Processed: 1})
	case r.isFailure(out, err):
		t.Fail(r.claim.Key, Attempt(r.caller) <= 1, Event{Outcome: out, Err: err}.Cause(), err)
	}
}

// isFailure is false for a wait, a rollback by the database, a pause, a shutdown, and a job that reuses a key.
func (r *run) isFailure(out Outcome, err error) bool {
	if out == Conflict {
		return !r.request
	}

	class := ClassOf(err)
	return out == Failed && class != driver.Transient && class != driver.Cancelled && !errors.Is(err, ErrPaused)
}

var errLeft = errors.New("handler panicked or left its goroutine")

// report counts the outcome, calls the hook, and logs what was skipped.
func (r *run) report(out Outcome, err error) {
	left := out == Failed && err == nil
	if left {
		err = errLeft
	}
	r.count(out, err)
	if out == Duplicate {
		r.inbox.config.Logger.DebugContext(r.caller, "skipped a message that was processed before", "consumer", r.claim.Consumer, "key", r.claim.Key)
	}
	if r.inbox.config.Hooks.Done == nil {
		return
	}
	e := Event{Claim: r.claim, Outcome: out, WouldBe: out, Err: err, Attempt: Attempt(r.caller), Duration: time.Since(r.began), Handler: r.took, Age: r.record.Age}
	if left {
		e.Handler = time.Since(r.called)
	}
	if e.Wait = e.Duration; !r.called.IsZero() {
		e.Wait = r.called.Sub(r.began)
	}
	e.Redelivered = inbound.From(r.caller).Redelivered
	if out == Processed && r.wouldBe != Failed {
		e.WouldBe = r.wouldBe
	}
	r.inbox.config.Hooks.Done(r.caller, e)
}

package inbox

import (
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// count adds the outcome of a message to the history.
func (a *attempt) count(c Claim, out Outcome, err error) {
	if errors.Is(err, ErrNotRegistered) {
		return
	}

	reply := a.errorReply()
	switch t := a.inbox.recorder.Tally(c.Consumer); {
	case out == Processed && reply != nil:
		t.Fail(c.Key, Attempt(a.caller) <= 1, Event{Outcome: Failed, Err: reply}.Cause(), reply)
	case out == Processed:
		t.Count(history.Counts{Processed: 1})
	case out == Duplicate:
		t.Count(history.Counts{Duplicate: 1})
	case t.Settled.Load(): // by a retry policy, or by package endpoint
	case out == Unclaimed:
		t.Count(history.Counts{Processed: 1})
	case a.isFailure(out, err):
		t.Fail(c.Key, Attempt(a.caller) <= 1, Event{Outcome: out, Err: err}.Cause(), err)
	}
}

// errorReply returns the error that the latest run has sent to a requester, or nil.
func (a *attempt) errorReply() error {
	if a.latest == nil || a.latest.tx.Batch {
		return nil
	}

	published := &a.latest.tx.Published
	published.Lock()
	defer published.Unlock()

	return published.ErrorReply
}

// isFailure is false for a wait, a rollback by the database, a pause, a shutdown, and a job that reuses a key.
func (a *attempt) isFailure(out Outcome, err error) bool {
	if out == Conflict {
		return !a.plan.expectsReusedKeys
	}

	class := ClassOf(err)
	return out == Failed && class != driver.Transient && class != driver.Cancelled && !errors.Is(err, ErrPaused)
}

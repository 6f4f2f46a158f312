package inbox

import (
	"errors"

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

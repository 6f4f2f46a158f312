package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// finish commits, or rolls back if err is not nil.
//
// A duplicate commits, too, although it wrote nothing. The run that inserted the claim
// may have lost its connection while COMMIT waited for a standby. On PostgreSQL with
// synchronous replication, this commit waits for the standby as well. Only then is the
// message acknowledged.
func (r *run) finish(session driver.Session, out Outcome, err error) (Outcome, error) {
	if err != nil {
		if ended := r.rollback(session); ended != nil {
			return Failed, ended
		}
		return out, err
	}
	r.open = false
	err = session.Commit(r)
	if err == nil {
		r.committed = true
		r.sampleCommit()
		r.tx.Committed()
		r.reportUnused(out)
		return out, nil
	}
	if ended := r.split(err); ended != nil {
		return Failed, ended
	}
	if out == Duplicate { // no handler failed: the consumer waits until the standby is back
		return r.notBegun(err)
	}
	e := &Error{Op: "commit", Claim: r.claim, Class: r.inbox.Class(err), Claimed: true, ClaimedAt: r.ClaimedAt(), Err: err}
	switch {
	case errors.Is(err, driver.ErrUnknownCommit):
		e.Class = driver.Unknown
	case r.Err() != nil:
		e.Class, e.Err = driver.Plain, r.tooLong(err)
	case e.Class == driver.Cancelled:
		e.Class = driver.Plain
	}
	return Failed, r.blameTables(e)
}

// sampleCommit remembers one new claim of a committed transaction, which can only be lost as a whole.
func (r *run) sampleCommit() {
	record := &r.record
	for i := 0; i < len(r.batch) && !record.New; i++ {
		record = &r.batch[i].record
	}
	if record.New {
		inboxlink.Of(r.inbox).Commits.Add(record)
	}
}

// cleanUp limits what is done after a failure. It must not depend on the run's own
// context, which may have ended.
const cleanUp = 5 * time.Second

// rollback returns an error only if the handler ended the transaction itself.
func (r *run) rollback(session driver.Session) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.caller), cleanUp)
	defer cancel()
	r.open = false
	late := time.AfterFunc(2*cleanUp, func() {
		r.inbox.config.Logger.ErrorContext(r.caller, "a transaction has not ended for 10 s: if an argument of a statement panicked, restart the process (see docs/design/limits.md)",
			"consumer", r.claim.Consumer, "key", r.claim.Key)
	})
	err := session.Rollback(ctx)
	late.Stop()
	return r.split(err)
}

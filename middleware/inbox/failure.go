package inbox

import (
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// failed rolls back after an error of the handler and finds its class. Only a broken
// transaction makes it an error of this database: a handler may use other databases
// and services, whose errors look the same.
func (r *run) failed(session driver.Session, err error) (Outcome, error) {
	err = r.unlessConflict(err)
	e := &Error{Op: "handle", Claim: r.claim, Class: r.inbox.Class(err), Claimed: true, ClaimedAt: r.ClaimedAt(), Err: err}
	if (e.Class == driver.Transient || e.Class == driver.Down) && session.Check(r) == nil {
		e.Class = driver.Plain
	}
	if ended := r.rollback(session); ended != nil {
		return Failed, ended
	}
	_, wants := RetryDelay(err)
	switch {
	case errors.Is(err, Skip):
		return Unclaimed, nil
	case isPermanent(err):
		e.Class = driver.Permanent
	case r.caller.Err() != nil:
		e.Class = driver.Cancelled
	case wants:
		e.Class = driver.Plain
	case r.Err() != nil:
		e.Class, e.Err = driver.Plain, r.tooLong(err)
	case e.Class != driver.Transient && e.Class != driver.Down && e.Class != driver.Permanent && e.Class != driver.Config:
		e.Class = driver.Plain
	}
	return Failed, r.blameTables(e)
}

func (r *run) tooLong(err error) error {
	return fmt.Errorf("handler took longer than the Deadline of %s: %w", r.inbox.config.Deadline, err)
}

// ClaimedAt implements txn.Owner.
func (r *run) ClaimedAt() time.Time {
	if !r.record.New {
		return time.Time{}
	}
	return r.record.ProcessedAt
}

// notBegun classes an error that came before the handler was called. It is never an
// attempt: the handler is not at fault if the database refuses a claim.
func (r *run) notBegun(err error) (Outcome, error) {
	e, known := errors.AsType[*Error](err)
	if !known {
		e = &Error{Op: "claim", Claim: r.claim, Class: r.inbox.Class(err), Err: err}
	}
	switch {
	case r.caller.Err() != nil:
		return Failed, &Error{Op: "claim", Claim: r.claim, Class: driver.Cancelled, Err: err}
	case errors.Is(err, driver.ErrBusy):
		e.Class = driver.Transient
		return Later, e
	case known:
	case e.Class == driver.Permanent: // a constraint or a missing partition
		e.Class = driver.Config
	case e.Class == driver.Plain, e.Class == driver.Cancelled, e.Class == driver.Unknown:
		e.Class = driver.Down
	}
	return Failed, e
}

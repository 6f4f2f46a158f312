package inbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// This file gives each failure its driver.Class, by which the caller of Do retries, pauses or makes a dead letter.

// failBeforeHandler classes an error of steps 1 and 2. The message is not at fault if the database refuses a claim, so
// the database's errors get a class that neither counts an attempt nor makes a dead letter. Only an *Error can blame the
// message, as for a blank key. A shutdown and a busy claim come before any other class.
func (a *attempt) failBeforeHandler(err error) (Outcome, error) {
	if a.caller.Err() != nil {
		return Failed, &Error{Op: "claim", Claim: a.claim, Class: driver.Cancelled, Err: err}
	}

	e, classed := errors.AsType[*Error](err)
	if !classed {
		e = &Error{Op: "claim", Claim: a.claim, Class: classBeforeHandler(a.inbox.class(err)), Err: err}
	}
	if errors.Is(err, driver.ErrBusy) { // another copy holds the claim
		e.Class = driver.Transient
		return Later, e
	}
	return Failed, e
}

func classBeforeHandler(class driver.Class) driver.Class {
	switch class {
	case driver.Permanent: // a constraint on the table of claims, or a missing partition
		return driver.Config
	case driver.Plain, driver.Cancelled, driver.Unknown:
		return driver.Down
	default:
		return class
	}
}

// rollBackHandler rolls back after an error of the handler, and classes that error. Skip is no failure: it rolls back,
// too, and the message is acknowledged without a claim.
func (r *run) rollBackHandler(err error) (Outcome, error) {
	err = r.unlessConflict(err)
	class := r.classOfHandlerError(err) // needs the open transaction
	ending := r.endSession()
	if split := r.markSplit(ending); split != nil {
		return Failed, split
	}

	// The handler's verdict on the message comes first. A shutdown or the deadline can cause any other error, such as
	// a closed connection, so both come before the error's own class.
	_, asksForDelay := RetryDelay(err)
	switch {
	case errors.Is(err, Skip):
		return Unclaimed, nil
	case isPermanent(err):
		class = driver.Permanent
	case inbound.ShutsDown(r.caller):
		class = driver.Cancelled
	case errors.Is(err, txn.ErrNotYet):
		return Later, r.errorAfterClaim("handle", driver.Plain, err)
	case asksForDelay:
		class = driver.Plain
	case r.deadlinePassed():
		class = driver.Plain
		err = r.blameDeadline(err)
	case class == driver.Plain && ending != nil && r.inbox.class(ending) == driver.Down && mayHideOutage(err):
		class = driver.Down
	}
	return Failed, r.blameTables(r.errorAfterClaim("handle", class, err))
}

// classOfHandlerError returns the class of a handler's error. A deadlock or an outage counts as such only if it has
// broken this transaction: a handler may use other databases and services, whose errors look the same. Invalid data,
// configuration errors and a lack of resources keep their class, whichever database reports them, and also after a
// rollback to a savepoint.
func (r *run) classOfHandlerError(err error) driver.Class {
	switch class := r.inbox.class(err); class {
	case driver.Permanent, driver.Config:
		return class
	case driver.Transient, driver.Down:
		if sqldb.LacksResource(err) {
			return class
		}
		if intact := r.session.Check(r) == nil; intact {
			return driver.Plain
		}
		return class
	default:
		return driver.Plain
	}
}

// mayHideOutage reports whether a lost connection can be the cause of a handler's plain error. A handler may replace the
// driver's error, or format it with %v. To end a statement at the handler's own timeout, some drivers close the connection.
func mayHideOutage(err error) bool {
	return sqldb.SQLState(err) == "" && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled)
}

// failCommit classes the error of a COMMIT that would have had the outcome out.
func (r *run) failCommit(out Outcome, err error) (Outcome, error) {
	if split := r.markSplit(err); split != nil {
		return Failed, split
	}
	if out == Duplicate { // no handler has run, so no effect is in doubt: the consumer waits until the database can commit
		return r.failBeforeHandler(err)
	}

	class := r.inbox.class(err)
	switch {
	case errors.Is(err, driver.ErrUnknownCommit): // the claim of the next attempt shows whether it has committed
		class = driver.Unknown
	case r.deadlinePassed():
		class = driver.Plain
		err = r.blameDeadline(err)
	case class == driver.Cancelled: // the handler has cancelled a statement, which is no shutdown
		class = driver.Plain
	}
	return Failed, r.blameTables(r.errorAfterClaim("commit", class, err))
}

func (r *run) errorAfterClaim(op string, class driver.Class, err error) *Error {
	return &Error{Op: op, Claim: r.claim, Class: class, Claimed: true, ClaimedAt: r.ClaimedAt(), Err: err}
}

func (r *run) deadlinePassed() bool { return r.Err() != nil }

func (r *run) blameDeadline(err error) error {
	return fmt.Errorf("handler took longer than the Deadline of %s: %w", r.inbox.config.Deadline, err)
}

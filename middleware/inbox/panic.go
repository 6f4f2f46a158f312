package inbox

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// callRecovering calls fn, and returns the error that decides the run. A panic propagates unless the database has caused
// it, as with sqlx's MustExec. The run then ends as if fn had returned the database's error.
func (r *run) callRecovering(fn handler) (err error) {
	if !r.tx.Repeatable { // nothing repeats an InTx, so its caller gets the panic
		return r.unlessAborted(r.callStrictly(fn))
	}

	defer func() {
		value := recover()
		if value == nil {
			return
		}
		cause := r.causeOfPanic(value)
		if cause == nil {
			panic(value) // the stack still has the handler's frames
		}
		err = fmt.Errorf("%w (then the handler panicked: %v)", cause, value)
	}()

	err = r.callStrictly(fn)
	if value := recoveredByWatermill(err); value != nil {
		if cause := r.causeOfPanic(value); cause != nil {
			return fmt.Errorf("%w (then the handler returned: %w)", cause, err)
		}
	}
	return r.unlessAborted(err)
}

// causeOfPanic returns the failure of the database that a handler has panicked with or after, or nil.
func (r *run) causeOfPanic(value any) error {
	if r.tx.Repeats() {
		return r.tx.Aborted()
	}
	if r.raised.Load() {
		return &Error{Op: "join", Class: driver.Transient, Err: errRaised}
	}
	for _, failure := range []error{r.tx.Aborted(), r.tx.Failure()} {
		if r.isConflictOrOutage(failure) {
			return failure
		}
	}

	// The errors of other databases and services look the same, but leave the transaction intact.
	thrown, _ := value.(error)
	if r.isConflictOrOutage(thrown) && r.session.Check(r) != nil {
		return thrown
	}
	return nil
}

var errRaised = errors.New("the run is repeated at a higher isolation level")

// isConflictOrOutage reports whether err is a conflict, a deadlock, a lock timeout or an unavailable database.
func (r *run) isConflictOrOutage(err error) bool {
	if err == nil {
		return false
	}
	class := r.inbox.class(err)
	return class == driver.Transient || class == driver.Down
}

// recoveredByWatermill returns the value of the panic that Watermill's Recoverer has turned into err, or nil. Its error
// has no Unwrap method, and this package must not link Watermill.
func recoveredByWatermill(err error) any {
	const path, name = "github.com/ThreeDotsLabs/watermill/message/router/middleware", "RecoveredPanicError"

	switch wrapper := err.(type) { //nolint:errorlint // it walks the tree
	case nil:
		return nil
	case interface{ Unwrap() error }:
		return recoveredByWatermill(wrapper.Unwrap())
	case interface{ Unwrap() []error }:
		for _, inner := range wrapper.Unwrap() {
			if value := recoveredByWatermill(inner); value != nil {
				return value
			}
		}
	}

	if t := reflect.TypeOf(err); t.PkgPath() != path || t.Name() != name {
		return nil
	}
	return reflect.ValueOf(err).FieldByName("V").Interface()
}

package inbox

import (
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// checkSkip replaces a Skip by the failure of the transaction, if there is one. The handler may have taken that
// failure for "no such row", and an acknowledgement would lose the message. Other errors stay as they are.
func (r *run) checkSkip(session driver.Session, err error) error {
	if !errors.Is(err, Skip) {
		return err
	}

	cause := session.Check(r)
	if cause == nil || r.rejectsData(cause) {
		return err
	}
	return fmt.Errorf("the handler returned Skip after its transaction failed "+
		"(skip only on the error that you expect, such as sql.ErrNoRows): %w", cause)
}

// stateError is an error of PostgreSQL, the only database whose transactions fail with every failed statement.
type stateError interface {
	error
	SQLState() string
}

// rejectsData reports whether a constraint or a trigger may have failed the statement: a valid reason to skip.
func (r *run) rejectsData(err error) bool {
	e, ok := errors.AsType[stateError](err)
	if !ok {
		return false
	}

	// Timeouts, invalid SQL and internal errors have the class Plain, as a unique violation has.
	for _, state := range []string{"57", "25P03", "25P04", "42", "XX"} {
		if strings.HasPrefix(e.SQLState(), state) {
			return false
		}
	}

	class := r.inbox.Class(err)
	return class == driver.Plain || class == driver.Permanent
}

package inbox

import (
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// checkSkip replaces a Skip by the failure of the transaction, if there is one. The handler may have taken that
// failure for "no such row", and an acknowledgement would lose the message. Other errors stay as they are.
func (r *run) checkSkip(err error) error {
	if !errors.Is(err, Skip) {
		return err
	}
	if cause := r.hiddenFailure(); cause != nil {
		return fmt.Errorf("the handler returned Skip after its transaction failed "+
			"(skip only on the error that you expect, such as sql.ErrNoRows): %w", cause)
	}
	return err
}

// hiddenFailure returns why the transaction has failed, unless the handler may have expected that.
func (r *run) hiddenFailure() error {
	if cause := r.session.Check(r); cause != nil && !r.rejectsData(cause) {
		return cause
	}
	return nil
}

// rejectsData reports whether a constraint or a trigger may have failed the statement: a valid reason to skip.
func (r *run) rejectsData(err error) bool {
	class := r.inbox.class(err)
	code := sqldb.SQLState(err)
	if code == "" { // a violated key fails the transaction only on PostgreSQL, so only invalid data is left
		return class == driver.Permanent
	}

	// Timeouts, invalid SQL and internal errors have the class Plain, as a unique violation has.
	for _, state := range []string{"57", "25P03", "25P04", "42", "XX"} {
		if strings.HasPrefix(code, state) {
			return false
		}
	}

	return class == driver.Plain || class == driver.Permanent
}

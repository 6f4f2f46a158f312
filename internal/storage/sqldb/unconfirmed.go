package sqldb

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
)

// ErrUnconfirmed means that a change was sent to the database, and that no answer says what became of it. The server
// may have committed it before the connection broke, so the caller must not report that nothing was changed.
var ErrUnconfirmed = errors.New("the database has not confirmed the change, so it may have been made")

// unconfirmed adds ErrUnconfirmed to the error of a statement that commits, unless the error proves a rollback.
func (d *Dialect) unconfirmed(err error) error {
	if err == nil || d == SQLite || provesRollback(err) {
		return err
	}

	return fmt.Errorf("%w: %w", ErrUnconfirmed, err)
}

// provesRollback reports whether the server has refused a statement. A server that shuts down and a pooler that has
// lost its server answer with errors, too, but these can follow a commit.
func provesRollback(err error) bool {
	if state := SQLState(err); len(state) >= 2 {
		// The classes are connection exception, operator intervention, system error and internal error.
		return !slices.Contains([]string{"08", "57", "58", "XX"}, state[:2])
	}
	if number, _ := MySQLCode(err); number != 0 {
		// The server shuts down, fails in the commit, or has killed the statement or connection; or a proxy has lost it.
		return !slices.Contains([]uint16{1053, 1180, 1317, 1927, 2006, 2013}, number)
	}

	return errors.Is(err, sql.ErrTxDone)
}

// CommitChange is Commit for a transaction that has written. If its outcome is not known, End adds ErrUnconfirmed to
// the error.
func (t *TimedTx) CommitChange() error {
	t.commitSent = t.ctx.Err() == nil // otherwise database/sql rolls back

	return t.Commit()
}

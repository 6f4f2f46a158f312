package mysqlinbox

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// unmarkStep is how many marks share a DELETE. A session cannot commit without waiting for the disk, so a DELETE for each
// mark would cost as much as the mark. A kill leaves the waiting marks behind, and a copy of such a message runs alone once.
const unmarkStep = 32

var errNoAutocommit = errors.New("autocommit is off in this session")

// markShortcut writes first marks with autocommit: in one request on MariaDB, and in two on MySQL.
func (c *claimer) markShortcut() *sqlstore.MarkShortcut {
	return &sqlstore.MarkShortcut{Write: c.writeFirstMarks, UnmarkStep: unmarkStep}
}

// writeFirstMarks looks for the marks of others in a statement of its own. Inside the INSERT, that read would lock gaps
// under REPEATABLE READ, and the instances would wait for each other's commits, or deadlock.
func (c *claimer) writeFirstMarks(ctx context.Context, conn *sql.Conn, t sqlstore.Table, m crashes.FirstMarks) (done bool, err error) {
	owner := text(m.Owner)
	countOthers := "SELECT count(*) FROM " + t.Crashes + " WHERE " + sqlstore.IsIn(bind(), "subject", m.Subjects) + " AND owner <> " + owner
	rows := sqlstore.Join(m.Subjects, ", ", func(_ int, subject string) string {
		return "(" + text(subject) + ", " + owner + ", FALSE, UTC_TIMESTAMP(6))"
	})
	insert := "INSERT INTO " + t.Crashes + " (subject, owner, alone, seen) VALUES " + rows + " ON DUPLICATE KEY UPDATE seen = UTC_TIMESTAMP(6)"

	query := "SELECT (" + countOthers + "), @@autocommit"
	if c.mariaDB {
		query = block + countOthers + " INTO @sekali_marks; IF @sekali_marks = 0 THEN " + insert + "; END IF; " +
			"SELECT @sekali_marks, @@autocommit; END"
	}

	var others int
	var autocommit bool
	if err := conn.QueryRowContext(ctx, query).Scan(&others, &autocommit); err != nil {
		return false, err
	}
	if !autocommit {
		return false, errNoAutocommit // the connection is closed, which ends its transaction
	}
	if others > 0 {
		return false, nil
	}

	if !c.mariaDB {
		_, err = conn.ExecContext(ctx, insert)
	}
	if err == nil && len(m.Unmark) > 0 {
		finished := sqlstore.IsIn(bind(), "subject", m.Unmark) + " AND owner = " + owner
		_, err = conn.ExecContext(ctx, sqldb.MySQL.DeleteByID(t.Crashes)+finished)
	}
	return err == nil, err
}

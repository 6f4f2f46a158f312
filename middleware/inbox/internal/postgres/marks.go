package postgres

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// MarkShortcut returns the shortcut that writes first marks in one request.
func MarkShortcut() *sqlstore.MarkShortcut {
	return &sqlstore.MarkShortcut{Write: writeFirstMarks, UnmarkStep: 1}
}

// writeFirstMarks sends no BEGIN. The server runs the statements of one text as one transaction, which it has ended before
// it answers, also after an error. Both drivers return the row count of the last statement.
func writeFirstMarks(ctx context.Context, conn *sql.Conn, t sqlstore.Table, m crashes.FirstMarks) (done bool, err error) {
	b := Literals()
	owner := b.Text(m.Owner)
	subjects := sqlstore.Join(m.Subjects, ", ", func(_ int, subject string) string { return b.Text(subject) })

	text := "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL synchronous_commit = off; " + Limit(Locks, sqlstore.ShortcutWait)
	if len(m.Unmark) > 0 {
		text += "DELETE FROM " + t.Crashes + " WHERE " + sqlstore.IsIn(b, "subject", m.Unmark) + " AND owner = " + owner + "; "
	}
	text += "INSERT INTO " + t.Crashes + " (subject, owner, alone, seen) " +
		"SELECT unnest(ARRAY[" + subjects + "]), " + owner + ", false, clock_timestamp() " +
		"WHERE NOT EXISTS (SELECT FROM " + t.Crashes + " WHERE subject IN (" + subjects + ") AND owner <> " + owner + ") " +
		"ON CONFLICT (subject, owner) DO UPDATE SET seen = excluded.seen"

	result, err := conn.ExecContext(ctx, text)
	if err != nil {
		return false, err
	}
	stored, err := result.RowsAffected()
	return stored == int64(len(m.Subjects)), err
}

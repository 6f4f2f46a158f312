package order

import (
	"context"
	"database/sql"
	"errors"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const whereGroup = " WHERE consumer = ? AND group_key = ?"

// inboxTx runs our statements in a transaction of the inbox. After an error, it sends nothing more.
type inboxTx struct {
	ctx context.Context
	db  *sqldb.DB
	tx  *txn.Tx
	err error

	serializable bool // its reads would conflict with the writes of other groups
}

func (c *consumer) inside(ctx context.Context) *inboxTx {
	q := &inboxTx{ctx: ctx, db: c.db, tx: txn.From(ctx)}
	if q.serializable = c.db.Dialect != sqldb.SQLite && q.tx.Level() == sql.LevelSerializable; q.serializable {
		c.serializable.Store(true)
	}
	return q
}

func (q *inboxTx) exec(text string, args ...any) (changed bool) {
	if q.err != nil {
		return false
	}

	text, args = q.db.Compose(text, args...)
	result, err := q.tx.Exec(q.ctx, text, args...)
	if q.err = err; err != nil {
		return false
	}

	n, err := result.RowsAffected()
	q.err = err
	return n > 0
}

// execByIndex is exec for a statement that an index can serve. PostgreSQL prefers to scan a small table, and then a
// SERIALIZABLE transaction has read the rows of all others.
func (q *inboxTx) execByIndex(text string, args ...any) {
	if !q.serializable || q.db.MySQL() {
		q.exec(text, args...)
		return
	}

	var before, after string
	q.one([]any{&before, &after}, "SELECT current_setting('enable_seqscan'), set_config('enable_seqscan', 'off', true)")
	q.exec(text+" AND true", args...) // the other form may have a cached plan
	q.one([]any{&after}, "SELECT set_config('enable_seqscan', ?, true)", before)
}

func (q *inboxTx) one(into []any, text string, args ...any) (found bool) {
	if q.err != nil {
		return false
	}

	text, args = q.db.Compose(text, args...)
	err := q.tx.QueryRow(q.ctx, text, args...).Scan(into...)
	if !errors.Is(err, sql.ErrNoRows) {
		q.err = err
	}
	return err == nil
}

// insertNew returns an INSERT that does nothing if the row exists.
func (s *Store) insertNew(t sqldb.TableSpec, values string) string {
	into := "INTO " + s.db.Schema + t.Name + " (" + t.Inserted + ") VALUES (" + values + ")"
	switch {
	case !s.db.MySQL():
		return "INSERT " + into + " ON CONFLICT DO NOTHING"
	case t.Name == heldTable.Name: // IGNORE could hide the loss of a message
		return "INSERT " + into + " ON DUPLICATE KEY UPDATE id = id"
	}
	return "INSERT IGNORE " + into // its count of rows does not depend on clientFoundRows
}

func affected(q *sqldb.Tx, text string, args ...any) (n int64) {
	if result := q.Exec(text, args...); q.Err == nil {
		n, q.Err = result.RowsAffected()
	}
	return n
}

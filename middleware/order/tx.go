package order

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const whereGroup = " WHERE consumer = ? AND group_key = ?"

// inboxTx runs our statements in a transaction of the inbox.
type inboxTx struct {
	sqldb.Tx

	serializable bool // its reads would conflict with the writes of other groups
}

func (c *consumer) inside(ctx context.Context) *inboxTx {
	tx := txn.From(ctx)
	q := &inboxTx{Tx: c.db.On(ctx, tx)}
	if q.serializable = c.db.Dialect != sqldb.SQLite && tx.Level() == sql.LevelSerializable; q.serializable {
		c.serializable.Store(true)
	}
	return q
}

// execByIndex is Exec for a statement that an index can serve. PostgreSQL prefers to scan a small table, and then a
// SERIALIZABLE transaction has read the rows of all others.
func (q *inboxTx) execByIndex(text string, args ...any) {
	if !q.serializable || q.MySQL() {
		q.Exec(text, args...)
		return
	}

	var before, after string
	q.One([]any{&before, &after}, "SELECT current_setting('enable_seqscan'), set_config('enable_seqscan', 'off', true)")
	q.Exec(text+" AND true", args...) // the other form may have a cached plan
	q.One([]any{&after}, "SELECT set_config('enable_seqscan', ?, true)", before)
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

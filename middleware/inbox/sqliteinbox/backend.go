package sqliteinbox

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// now is the database's clock in microseconds. SQLite knows milliseconds.
const now = `CAST(round(unixepoch('subsec') * 1000) AS INTEGER) * 1000`

// processedAt reads processed_at in microseconds. Our tables have integer milliseconds. An
// existing one may have the text of CURRENT_TIMESTAMP.
func processedAt(column string) string {
	return fmt.Sprintf(`CASE typeof(%[1]s) WHEN 'integer' THEN %[1]s * 1000 WHEN 'text' THEN CAST(round(unixepoch(%[1]s, 'subsec') * 1000) AS INTEGER) * 1000 END`, column)
}

// renewed keeps the type of processed_at.
const renewed = `CASE typeof(processed_at) WHEN 'text' THEN datetime('now', 'subsec') ELSE ` + now + ` / 1000 END`

func bind() *sqldb.Binder { return &sqldb.Binder{Dialect: sqldb.SQLite} }

var words = join.Words{
	Refused: join.RefusedEverywhere,
	Known:   []string{"SELECT", "INSERT", "UPDATE", "DELETE", "REPLACE", "WITH", "VALUES", "SAVEPOINT", "RELEASE", "ROLLBACK"},
	Dialect: sqldb.SQLite,
}

func backend(q *queue, inMemory bool) *sqlstore.Backend {
	return &sqlstore.Backend{
		Dialect: sqldb.SQLite,
		Words:   words,
		Bind:    bind,

		Claim:        claim,
		ClaimAll:     claimAll,
		Prove:        prove,
		ProvesAlways: true,
		Isolation:    sql.LevelSerializable,
		AbortsTx:     abortsTx,
		MayIgnore:    isAnswer,
		Enter:        q.enter,
		Pin:          func(_ context.Context, c *sql.Conn) (func(bool) bool, error) { return pin(c, inMemory) },

		Lookup:   lookup,
		Register: register,

		ProcessedAt: processedAt,
		Renewed:     renewed,
		Among:       sqlstore.IsIn,
		Touch:       func(t sqlstore.Table) string { return "UPDATE " + t.Consumers + " SET purger = purger WHERE 1 = 0" },

		Class:       class,
		Uncommitted: uncommitted,
	}
}

const savepoint = join.ClaimSavepoint

func claim(ctx context.Context, tx *sql.Tx, t sqlstore.Table, c driver.Claim, wait time.Duration) (i sqlstore.Inserted, err error) {
	var cs []driver.Claim
	if c.Key != "" {
		cs = []driver.Claim{c}
	}
	records, err := claimAll(ctx, tx, t, cs, wait)
	if len(records) > 0 {
		i.At = records[0].ProcessedAt
	}
	return i, err
}

// claimAll inserts the claims that do not exist. It waits for other processes at most for wait and for
// busy_timeout. The savepoint after it is the proof.
func claimAll(ctx context.Context, tx *sql.Tx, t sqlstore.Table, cs []driver.Claim, wait time.Duration) (records []driver.Record, err error) {
	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	if len(cs) > 0 {
		b := bind()
		columns := "consumer_name, message_key" + t.OptionalColumns()
		values := sqlstore.Join(cs, ", ", func(_ int, c driver.Claim) string {
			return "(" + b.Text(c.Consumer) + ", " + b.Text(c.Key) + t.OptionalValues(c, b.Bytes) + ")"
		})
		records, err = sqlstore.ReadInserted(tx.QueryContext(limited, "INSERT INTO "+t.Claims+" ("+columns+") VALUES "+values+
			" ON CONFLICT (consumer_name, message_key) DO NOTHING RETURNING message_key, "+processedAt("processed_at"), b.Args...))
		if busy(err) || err != nil && limited.Err() != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w: %w", driver.ErrBusy, err)
		}
	}
	if err == nil {
		_, err = tx.ExecContext(ctx, "SAVEPOINT "+savepoint)
	}
	return records, err
}

// prove releases the savepoint. It disappears with the transaction in which it was set. SQLite has no
// error number of its own for that.
func prove(ctx context.Context, tx *sql.Tx, _ sqlstore.Inserted) error {
	_, err := tx.ExecContext(ctx, "RELEASE SAVEPOINT "+savepoint)
	if err == nil || code(err) != codeError {
		return err
	}
	return fmt.Errorf("%w: %w", driver.ErrEnded, err)
}

func lookup(b *sqldb.Binder, t sqlstore.Table, cs []driver.Claim) string {
	prints := t.Prints("NULL")
	at := processedAt("p.processed_at")
	return "WITH v(n, c, k) AS (VALUES " + sqlstore.Join(cs, ", ", func(n int, c driver.Claim) string {
		return "(" + b.Int(int64(n)) + ", " + b.Text(c.Consumer) + ", " + b.Text(c.Key) + ")"
	}) + ") SELECT v.n, p.message_key IS NOT NULL, " + prints + ", " + at + ", " + now + " - " + at + ", r.horizon * 1000 FROM v" +
		" LEFT JOIN " + t.Claims + " p ON p.consumer_name = v.c AND p.message_key = v.k" +
		" LEFT JOIN " + t.Consumers + " r ON r.name = v.c"
}

func register(b *sqldb.Binder, t sqlstore.Table, c driver.Consumer, former string) string {
	return "INSERT INTO " + t.Consumers + " (name, service, queue, key_rule, mode, former_names) VALUES (" +
		b.Text(c.Name) + ", " + b.Text(c.Service) + ", " + b.Text(c.Queue) + ", " + b.Text(c.KeyRule) + ", " +
		b.Text(c.Mode.String()) + ", " + b.Text(former) + ") ON CONFLICT (name) DO NOTHING"
}

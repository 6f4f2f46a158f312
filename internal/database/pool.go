package database

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/sekali-mq/sekali/internal/failover"
	"github.com/sekali-mq/sekali/internal/pooler"
)

// Beside opens another table on the same pool.
func (db *DB) Beside(ctx context.Context, table string) (*DB, error) {
	return Open(ctx, db.pool, table)
}

// Autocommit runs a statement that commits by itself, so a process that freezes holds no locks. It has neither
// arguments nor rows: only then do lib/pq and all modes of pgx send it in one request, which a pooler cannot split.
// DB.Schema must stand before the names of tables.
func (db *DB) Autocommit(ctx context.Context, text string) error {
	conn, err := failover.Connect(ctx, db.pool)
	if err != nil {
		return err
	}

	err = conn.Within(failover.Limit(ctx), func() error {
		_, err := conn.ExecContext(ctx, text)
		if err == nil && db.implicitBegin {
			_, err = conn.ExecContext(ctx, "COMMIT")
		}
		return err
	})
	if err != nil && db.implicitBegin { // the transaction may be open
		conn.Discard()
	}
	conn.Release(err)
	return err
}

func (db *DB) begin(ctx context.Context, readOnly bool) (*failover.Tx, error) {
	return failover.Begin(ctx, db.pool, sql.TxOptions{Isolation: sql.LevelReadCommitted, ReadOnly: readOnly})
}

// startWrite returns the first statements of a transaction that writes. They make the server end it if this process
// freezes. restore follows the transaction.
func (db *DB) startWrite(ctx context.Context) (first []string, restore string) {
	const setWait = "SET SESSION wait_timeout = "
	idle := min(failover.Limit(ctx), failover.Work)
	switch seconds := int(idle.Seconds()) + 1; {
	case db.name == "postgres":
		return []string{db.settings + "; " + failover.PostgresWrite(idle)}, ""
	case db.waitTimeout > seconds:
		return []string{db.settings, fmt.Sprint(setWait, seconds)}, fmt.Sprint(setWait, db.waitTimeout)
	}
	return []string{db.settings, db.lock}, ""
}

// ask reads one row in a transaction of its own, before the database is known.
func ask(ctx context.Context, pool *sql.DB, text string, into ...any) (err error) {
	tx, err := failover.Begin(ctx, pool, sql.TxOptions{ReadOnly: true})
	if err != nil {
		return err
	}
	defer tx.End(&err)

	return pooler.Explain(tx.QueryRowContext(ctx, text).Scan(into...))
}

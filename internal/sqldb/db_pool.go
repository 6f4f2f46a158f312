package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

// Autocommit runs a statement that commits by itself, so a process that freezes holds no locks. It has neither
// arguments nor rows: only then do lib/pq and all modes of pgx send it in one request, which a pooler cannot split.
// DB.Schema must stand before the names of tables.
func (db *DB) Autocommit(ctx context.Context, text string) error {
	conn, err := db.Connect(ctx, db.pool)
	if err != nil {
		return err
	}

	if conn.limited() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, db.timeout, ErrUnresponsive)
		defer cancel()
	}
	err = conn.Within(db.timeout, func() error {
		_, err := conn.ExecContext(ctx, text)
		if err == nil && db.MySQL() { // without autocommit, any statement begins a transaction
			_, err = conn.ExecContext(ctx, "COMMIT")
		}
		return err
	})
	if err != nil && errors.Is(context.Cause(ctx), ErrUnresponsive) {
		err = ErrUnresponsive
	}
	if err != nil && db.MySQL() { // the transaction may be open
		conn.Discard()
	}
	conn.Release(err)
	return err
}

func (db *DB) begin(ctx context.Context, readOnly bool) (*TimedTx, error) {
	return db.Begin(ctx, db.pool, sql.TxOptions{Isolation: sql.LevelReadCommitted, ReadOnly: readOnly}, db.timeout)
}

// startWrite returns the first statements of a transaction that writes. They make the server end it if this process
// freezes. restore follows the transaction.
func (db *DB) startWrite() (first []string, restore string) {
	const setWait = "SET SESSION wait_timeout = "
	idle := min(db.timeout, ServiceTimeout)
	switch seconds := int(idle.Seconds()) + 1; {
	case db.Dialect == Postgres:
		return []string{db.settings + "; " + PostgresWrite(idle)}, ""
	case db.waitTimeout > seconds:
		return []string{db.settings, fmt.Sprint(setWait, seconds)}, fmt.Sprint(setWait, db.waitTimeout)
	}
	return []string{db.settings, db.lock}, ""
}

// ask reads one row in a transaction of its own.
func (d *Dialect) ask(ctx context.Context, pool *sql.DB, text string, into ...any) (err error) {
	tx, err := d.Begin(ctx, pool, sql.TxOptions{ReadOnly: true}, DefaultTimeout)
	if err != nil {
		return err
	}
	defer tx.End(&err)

	return ExplainPooler(tx.QueryRowContext(tx.ctx, text).Scan(into...))
}

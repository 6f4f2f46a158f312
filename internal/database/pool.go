package database

import (
	"context"
	"database/sql"
	"database/sql/driver"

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
	if !db.implicitBegin {
		_, err := db.pool.ExecContext(ctx, text)
		return err
	}

	conn, err := db.pool.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()

	if _, err = conn.ExecContext(ctx, text); err == nil {
		_, err = conn.ExecContext(ctx, "COMMIT")
	}
	if err != nil { // the transaction may be open, so the connection must not return to the pool
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return err
}

// begin begins a transaction. end rolls it back, unless it has committed, and releases its connection.
func (db *DB) begin(ctx context.Context, readOnly bool) (tx *sql.Tx, end func(), err error) {
	options := &sql.TxOptions{Isolation: sql.LevelReadCommitted, ReadOnly: readOnly}
	tx, err = db.pool.BeginTx(ctx, options)
	if err == nil {
		return tx, func() { _ = tx.Rollback() }, nil
	}
	if !db.implicitBegin {
		return nil, nil, err
	}

	// Without autocommit, any query on the pool leaves a transaction open, in which the isolation level cannot be
	// set. Commit it, as START TRANSACTION would.
	conn, err := db.pool.Conn(ctx)
	if err != nil {
		return nil, nil, err
	}
	if _, err = conn.ExecContext(ctx, "COMMIT"); err == nil {
		tx, err = conn.BeginTx(ctx, options)
	}
	if err != nil {
		_ = conn.Close()
		return nil, nil, err
	}
	return tx, func() { _, _ = tx.Rollback(), conn.Close() }, nil
}

// ask reads one row in a transaction of its own, before the database is known.
func ask(ctx context.Context, pool *sql.DB, text string, into ...any) error {
	tx, err := pool.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()

	return pooler.Explain(tx.QueryRowContext(ctx, text).Scan(into...))
}

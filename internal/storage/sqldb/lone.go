package sqldb

// A transaction around one SELECT takes three or four round trips, and a start has dozens of them. At READ COMMITTED,
// it adds nothing to the SELECT except its settings and one server behind a pooler. PostgreSQL runs a text with several
// statements as one transaction, so a driver that sends such a text in one request gives the same in one round trip.
//
// Such a lone read is only a first try. If it fails, the SELECT runs again in a transaction, which skips dead
// connections, waits for a slow server, and decides what an error means.

import (
	"context"
	"database/sql"
	"errors"
	"reflect"
	"time"
)

// loneLevel fails on a connection that somebody has left in a transaction with a query: only a new transaction can be
// made NOT DEFERRABLE.
const loneLevel = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED, NOT DEFERRABLE, "

// LoneReadOnly precedes a lone read of lib/pq that replaces a read-only transaction.
const LoneReadOnly = loneLevel + "READ ONLY; "

// TryAlone sends text without a transaction, and calls row for each row. The request that runs the statement
// must have its text or a name of its own, because a pooler can send each request to another server.
//
// If done is false, no row was read, and the caller must repeat the SELECT in a transaction.
func (d *Dialect) TryAlone(
	ctx context.Context, pool *sql.DB, timeout time.Duration, text string, args []any, row func(*sql.Rows) error,
) (done bool, err error) {
	conn, err := d.Connect(ctx, pool)
	if err != nil {
		return true, err
	}
	t := conn.withTimeout(ctx, timeout)
	defer t.End(&err)

	var rows *sql.Rows
	err = conn.Within(ReplyTimeout, func() (err error) {
		rows, err = conn.QueryContext(t.ctx, text, args...)
		return err
	})
	if rows != nil {
		defer func() { err = errors.Join(err, rows.Close()) }()
	}
	if err != nil {
		return IsDenied(err) || ctx.Err() != nil, err
	}

	for rows.Next() {
		if err := row(rows); err != nil {
			return true, err
		}
	}

	return true, rows.Err()
}

// sendsTexts reports whether the driver of pool is lib/pq, which can query with a text of several statements. A wrapper
// around it may rely on seeing each transaction.
func (d *Dialect) sendsTexts(ctx context.Context, pool *sql.DB) bool {
	const pq = "github.com/lib/pq"
	if !IsOfPackage(pool.Driver(), pq) {
		return false
	}

	conn, err := d.Connect(ctx, pool)
	if err != nil {
		return false
	}
	defer conn.Release(nil)

	return IsOfPackage(conn.Driver, pq)
}

// IsOfPackage reports whether a driver or a connection has a type of the package with this import path.
func IsOfPackage(v any, path string) bool {
	t := reflect.TypeOf(v)
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	return t != nil && t.PkgPath() == path
}

// ReadAlone is Read for SELECTs that lock nothing, and need not share a transaction. On lib/pq, each of them takes one
// round trip if it has no arguments, or with WithLiterals. fn may only use Tx.Each and Tx.One.
func (db *DB) ReadAlone(ctx context.Context, fn func(q *Tx)) error {
	return db.readAlone(ctx, db.Read, fn)
}

// PollAlone is ReadAlone in place of Poll.
func (db *DB) PollAlone(ctx context.Context, fn func(q *Tx)) error {
	return db.readAlone(ctx, db.Poll, fn)
}

// reader is DB.Read or DB.Poll.
type reader func(ctx context.Context, fn func(q *Tx)) error

func (db *DB) readAlone(ctx context.Context, inTransaction reader, fn func(q *Tx)) error {
	if !db.sendsTexts {
		return inTransaction(ctx, fn)
	}

	// As in the BEGIN of lib/pq, READ WRITE makes a standby refuse the statement, so its connections are closed.
	settings := loneLevel + "READ WRITE; " + db.settings + "; "

	q := &Tx{Dialect: db.Dialect, ctx: ctx, literals: db.literals}
	q.lone = func(text string, args []any, row func(*sql.Rows) error) error {
		if len(args) == 0 {
			if done, err := db.TryAlone(ctx, db.pool, db.timeout, settings+text, nil, row); done {
				return err
			}
		}
		return inTransaction(ctx, func(inner *Tx) { inner.Err = inner.query(text, args, row) })
	}
	fn(q)

	return q.Err
}

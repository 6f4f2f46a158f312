package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/jitter"
)

const (
	// A transaction is tried so often if one of its statements fails.
	writeTries = 5
	// writePause follows the first try. It doubles with each one, and has jitter.
	writePause = 20 * time.Millisecond
)

// Tx is a transaction. Its statements are written as Dialect.Compose reads them. After an error, it
// sends nothing more, and Write or Read returns that error. So its users need not check each
// statement.
//
// Drivers prepare and execute a statement with arguments or rows in two requests. Outside a transaction, a pooler can
// send the second one to another server, where it runs another client's statement. So such statements need a Tx, except
// for those that Dialect.TryAlone can send.
type Tx struct {
	*Dialect

	// Err is the first error.
	Err error

	ctx      context.Context //nolint:containedctx // of the transaction
	sql      openTx
	executor Executor // in place of sql, see Dialect.On
	literals bool     // see DB.WithLiterals

	// lone replaces query where each statement has a transaction of its own, see DB.ReadAlone.
	lone func(text string, args []any, row func(*sql.Rows) error) error
}

// Write runs fn in a transaction. If a statement fails, it runs fn again: the database rolled back the
// transaction, or another one inserted the same row first. An error of fn itself is final.
func (db *DB) Write(ctx context.Context, fn func(q *Tx) error) error {
	for try := 1; ; try++ {
		again, err := db.transaction(ctx, true, fn)
		again = again && !errors.Is(err, ErrUnresponsive) // the caller must hear of an outage
		if err == nil || !again || try == writeTries {
			return err
		}

		wait := writePause << (try - 1)
		select {
		case <-ctx.Done():
			return err
		case <-time.After(wait/2 + jitter.Below(wait)):
		}
	}
}

// Read runs fn in a transaction that changes nothing.
func (db *DB) Read(ctx context.Context, fn func(q *Tx)) error {
	_, err := db.transaction(ctx, false, func(q *Tx) error {
		fn(q)
		return nil
	})
	return err
}

// Clock returns the time of the database.
func (db *DB) Clock(ctx context.Context) (now time.Time, err error) {
	err = db.Read(ctx, func(q *Tx) { q.One([]any{Micros{Into: &now}}, "SELECT "+q.Now()) })

	return now, err
}

// Poll is Read for frequent queries. It saves the round trip for the settings, so DB.Schema must stand before the
// names of tables, and the server does not limit its silence. On SQLite it never takes the write lock.
func (db *DB) Poll(ctx context.Context, fn func(q *Tx)) (err error) {
	t, err := db.begin(ctx, db.Dialect == SQLite)
	if err != nil {
		return err
	}
	defer t.End(&err)

	q := &Tx{Dialect: db.Dialect, ctx: t.ctx, sql: t.Tx}
	if fn(q); q.Err != nil {
		return ExplainPooler(q.Err)
	}
	return t.Commit()
}

func (db *DB) transaction(ctx context.Context, writes bool, fn func(q *Tx) error) (again bool, err error) {
	t, err := db.begin(ctx, false)
	if err != nil {
		return true, err
	}
	defer t.End(&err)

	if err := db.start(t, writes); err != nil {
		return true, err
	}
	q := &Tx{Dialect: db.Dialect, ctx: t.ctx, sql: t.Tx, literals: db.literals}
	err = fn(q)
	switch {
	case errors.Is(q.Err, ErrRepeated), errors.Is(q.Err, ErrGuard):
		return false, q.Err
	case q.Err != nil:
		return true, ExplainPooler(q.Err)
	case err != nil:
		return false, err
	}

	commit := t.Commit
	if writes {
		commit = t.CommitChange
	}
	if err := commit(); err != nil {
		return false, fmt.Errorf("commit: %w", err)
	}
	return false, nil
}

// Exec runs a statement that returns no rows.
func (q *Tx) Exec(text string, args ...any) (res sql.Result) {
	if q.Err != nil {
		return nil
	}

	text, args = q.compose(text, args)
	if q.executor != nil {
		res, q.Err = q.executor.Exec(q.ctx, text, args...)
	} else {
		res, q.Err = q.sql.ExecContext(q.ctx, text, args...)
	}
	return res
}

// Affected is Exec, and returns the number of affected rows.
func (q *Tx) Affected(text string, args ...any) (n int64) {
	if res := q.Exec(text, args...); q.Err == nil {
		n, q.Err = res.RowsAffected()
	}
	return n
}

// Each calls row for each row of a result.
func (q *Tx) Each(row func(scan func(into ...any)), text string, args ...any) {
	if q.Err == nil && q.executor != nil {
		q.Err = errSingleRows
	}
	if q.Err != nil {
		return
	}

	text, args = q.compose(text, args)
	q.Err = q.query(text, args, func(rows *sql.Rows) error {
		row(func(into ...any) { q.Err = rows.Scan(into...) })
		return q.Err
	})
}

// query sends a composed statement, and calls row until that returns an error.
func (q *Tx) query(text string, args []any, row func(*sql.Rows) error) error {
	if q.lone != nil {
		return q.lone(text, args, row)
	}

	rows, err := q.sql.QueryContext(q.ctx, text, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		if err := row(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

// One reads a result of at most one row.
func (q *Tx) One(into []any, text string, args ...any) (found bool) {
	if q.executor != nil {
		return q.queryRow(into, text, args...)
	}

	q.Each(func(scan func(...any)) {
		found = true
		scan(into...)
	}, text, args...)
	return found
}

// Insert adds a row and returns its id. text is an INSERT.
func (q *Tx) Insert(text string, args ...any) (id int64) {
	if q.Dialect == Postgres {
		q.One([]any{&id}, text+" RETURNING id", args...)
	} else if res := q.Exec(text, args...); q.Err == nil {
		id, q.Err = res.LastInsertId()
	}
	return id
}

// Within returns the transaction that is open on a *sql.Tx, or on the connection of a migration step.
func (d *Dialect) Within(ctx context.Context, conn openTx) *Tx {
	return &Tx{Dialect: d, ctx: ctx, sql: conn}
}

// openTx is a *sql.Tx, or a *sql.Conn after BEGIN. It is never a pool.
type openTx interface {
	Querier
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

// Column reads a result of one column.
func Column[T any](q *Tx, text string, args ...any) (values []T) {
	q.Each(func(scan func(...any)) {
		var value T
		scan(&value)
		values = append(values, value)
	}, text, args...)

	return values
}

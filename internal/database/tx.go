package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/backoff"
	"github.com/sekali-mq/sekali/internal/failover"
	"github.com/sekali-mq/sekali/internal/pooler"
)

const (
	// A transaction is tried so often if one of its statements fails.
	writeTries = 5
	writeFirst = 20 * time.Millisecond
	writeLimit = time.Second
)

// Tx is a transaction. Its statements are written as Dialect.Compose reads them. After an error, it
// sends nothing more, and Write or Read returns that error. So its users need not check each
// statement.
//
// It is the only way to bind arguments or read rows. Drivers prepare and execute such statements in two requests.
// Outside a transaction, a pooler can send the second one to another server, where it runs another client's statement.
type Tx struct {
	*Dialect

	// Err is the first error.
	Err error

	ctx context.Context //nolint:containedctx // of the transaction
	sql openTx
}

// Write runs fn in a transaction. If a statement fails, it runs fn again: the database undid the
// transaction, or another one inserted the same row first. An error of fn itself is final.
func (db *DB) Write(ctx context.Context, fn func(q *Tx) error) error {
	waits := backoff.New(writeFirst, writeLimit)
	for try := 1; ; try++ {
		again, err := db.transaction(ctx, true, fn)
		again = again && !errors.Is(err, failover.ErrSilent) // the caller must hear of an outage
		if err == nil || !again || try == writeTries || backoff.Sleep(ctx, waits.Next()) != nil {
			return err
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

// Poll is Read for frequent queries. It saves the round trip for the settings, so DB.Schema must stand before the
// names of tables. On SQLite it never takes the write lock.
func (db *DB) Poll(ctx context.Context, fn func(q *Tx)) (err error) {
	t, err := db.begin(ctx, db.oneWriter)
	if err != nil {
		return err
	}
	defer t.End(&err)

	q := &Tx{Dialect: db.Dialect, ctx: ctx, sql: t.Tx}
	if fn(q); q.Err != nil {
		return pooler.Explain(q.Err)
	}
	return t.Commit()
}

func (db *DB) transaction(ctx context.Context, writes bool, fn func(q *Tx) error) (again bool, err error) {
	t, err := db.begin(ctx, false)
	if err != nil {
		return true, err
	}
	defer t.End(&err)

	start := []string{db.settings}
	if writes {
		start, t.Restore = db.startWrite(ctx)
	}
	for _, first := range start {
		if first == "" {
			continue
		}
		if _, err := t.ExecContext(ctx, first); err != nil {
			return true, err
		}
	}
	q := &Tx{Dialect: db.Dialect, ctx: ctx, sql: t.Tx}
	err = fn(q)
	switch {
	case q.Err != nil:
		return true, pooler.Explain(q.Err)
	case err != nil:
		return false, err
	}
	if err := t.Commit(); err != nil {
		return false, fmt.Errorf("commit: %w", err)
	}
	return false, nil
}

// Exec runs a statement that returns no rows.
func (q *Tx) Exec(text string, args ...any) (res sql.Result) {
	if q.Err == nil {
		text, args = q.Compose(text, args...)
		res, q.Err = q.sql.ExecContext(q.ctx, text, args...)
	}
	return res
}

// Each calls row for each row of a result.
func (q *Tx) Each(row func(scan func(into ...any)), text string, args ...any) {
	if q.Err != nil {
		return
	}
	text, args = q.Compose(text, args...)
	rows, err := q.sql.QueryContext(q.ctx, text, args...)
	if q.Err = err; err != nil {
		return
	}
	defer func() { _ = rows.Close() }()
	for q.Err == nil && rows.Next() {
		row(func(into ...any) { q.Err = rows.Scan(into...) })
	}
	if q.Err == nil {
		q.Err = rows.Err()
	}
}

// One reads a result of at most one row.
func (q *Tx) One(into []any, text string, args ...any) (found bool) {
	q.Each(func(scan func(...any)) {
		found = true
		scan(into...)
	}, text, args...)
	return found
}

// Insert adds a row and returns its id. text is an INSERT.
func (q *Tx) Insert(text string, args ...any) (id int64) {
	if q.numbered {
		q.One([]any{&id}, text+" RETURNING id", args...)
	} else if res := q.Exec(text, args...); q.Err == nil {
		id, q.Err = res.LastInsertId()
	}
	return id
}

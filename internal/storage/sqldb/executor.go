package sqldb

import (
	"context"
	"database/sql"
	"errors"
)

// Executor sends statements of our own in a transaction.
type Executor interface {
	Exec(ctx context.Context, query string, args ...any) (sql.Result, error)
	// QueryRow reads one row. Without one, the error of Scan wraps sql.ErrNoRows.
	QueryRow(ctx context.Context, query string, args ...any) Row
}

// Row is that of database/sql or of pgx.
type Row interface{ Scan(dest ...any) error }

var errSingleRows = errors.New("a transaction on an Executor reads only single rows: use One")

// On returns a Tx in the open transaction of e, such as a handler's. Tx.Each fails there, because an open result would
// block the connection for the handler's other goroutines.
func (d *Dialect) On(ctx context.Context, e Executor) Tx {
	return Tx{Dialect: d, ctx: ctx, executor: e}
}

// queryRow is One on an Executor.
func (q *Tx) queryRow(into []any, text string, args ...any) (found bool) {
	if q.Err != nil {
		return false
	}

	text, args = q.Compose(text, args...)
	err := q.executor.QueryRow(q.ctx, text, args...).Scan(into...)
	if !errors.Is(err, sql.ErrNoRows) {
		q.Err = err
	}
	return err == nil
}

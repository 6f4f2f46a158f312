package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// This file sends the statements of inbox.Tx, Stmt and SQLTx. The Join sees each one first, and may ask for its result.

// admit returns the Result that the statement must fill in, or nil. If the statement must not be sent, admit fails the
// transaction, so that enter refuses it. The caller holds the lock of h.joined.
func (h *handle) admit(ctx context.Context, query string, args []any) *join.Result {
	j := &h.joined
	j.sent = true
	j.join.Admit(ctx, query)

	batch := []join.Statement{{SQL: query, Args: args}}
	if err := j.join.Protect(ctx, batch); err != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.failed = err
	}
	return batch[0].Result
}

func (h *handle) userExec(ctx context.Context, stmt *sql.Stmt, query string, args []any) (sql.Result, error) {
	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()

	recorded := h.admit(ctx, query, args)
	result, err := h.exec(ctx, stmt, query, args)
	count(recorded, result, err)
	return result, err
}

func (h *handle) userQuery(ctx context.Context, stmt *sql.Stmt, query string, args []any) (*sql.Rows, error) {
	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()

	recorded := h.admit(ctx, query, args)
	source, err := h.query(ctx, stmt, query, args)
	if err != nil || recorded == nil {
		return source, err
	}

	rows := &joinRows{result: recorded, conn: h.session.sqlConn()}
	if err := rows.open(source, nil); err != nil {
		return nil, err
	}
	return h.results.rows(rows)
}

func (h *handle) userQueryRow(ctx context.Context, stmt *sql.Stmt, query string, args []any) *sql.Row {
	h.joined.mu.Lock()
	defer h.joined.mu.Unlock()

	recorded := h.admit(ctx, query, args)
	if recorded == nil {
		return h.queryRow(ctx, stmt, query, args)
	}

	rows := &joinRows{result: recorded, conn: h.session.sqlConn()}
	if err := rows.open(h.query(ctx, stmt, query, args)); err != nil {
		return h.session.tx.QueryRowContext(failedContext{context.Background(), err}, query)
	}
	return h.results.row(rows)
}

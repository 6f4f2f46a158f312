package database

import (
	"context"
	"database/sql"
)

// Within returns the transaction that is open on the connection of a migration step.
func (d *Dialect) Within(ctx context.Context, conn *sql.Conn) *Tx {
	return &Tx{Dialect: d, ctx: ctx, sql: conn}
}

// openTx is a *sql.Tx, or a *sql.Conn after BEGIN. It is never a pool.
type openTx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
}

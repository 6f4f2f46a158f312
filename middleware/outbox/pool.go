package outbox

import (
	"context"
	"database/sql"
)

// pool is a *sql.DB, or a type that embeds one. A *sql.Conn is none: its user may have sent BEGIN.
type pool interface {
	BeginTx(ctx context.Context, opts *sql.TxOptions) (*sql.Tx, error)
	Stats() sql.DBStats
}

// ownTransaction runs fn in a new transaction, for a caller who passed a pool to In. Without one, a pooler could give
// our arguments to another client's statement, and MySQL without autocommit would lose the write.
// On Inbox.DB, the values of ctx make it a part of the handler's transaction.
func (t *Tx) ownTransaction(ctx context.Context, fn func(inside *Tx) error) error {
	tx, err := t.pool.BeginTx(context.WithoutCancel(ctx), nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()

	if err := fn(t.outbox.In(tx)); err != nil {
		return err
	}
	return tx.Commit()
}

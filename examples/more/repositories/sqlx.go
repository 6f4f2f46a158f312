package repositories

import (
	"context"

	"github.com/jmoiron/sqlx"
)

// SQLX is a repository on sqlx.
type SQLX struct{ DB *sqlx.DB }

// Sell records an order. The statements need no context, because their transaction has one.
func (r SQLX) Sell(ctx context.Context, o Order) error {
	tx, err := r.DB.BeginTxx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	var left int
	if err := tx.Get(&left, takeFromStock+" RETURNING n", o.Item); err != nil {
		return err
	}
	if _, err := tx.NamedExec("INSERT INTO sales (order_id, item) VALUES (:id, :item)", o); err != nil {
		return err
	}
	return tx.Commit()
}

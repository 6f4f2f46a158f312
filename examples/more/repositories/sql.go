package repositories

import (
	"context"
	"database/sql"
)

const (
	takeFromStock = "UPDATE stock SET n = n - 1 WHERE item = $1"
	addSale       = "INSERT INTO sales (order_id, item) VALUES ($1, $2)"
)

// SQL is a repository on database/sql.
type SQL struct{ DB *sql.DB }

// Sell records an order.
func (r SQL) Sell(ctx context.Context, o Order) error {
	tx, err := r.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, takeFromStock, o.Item); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, addSale, o.ID, o.Item); err != nil {
		return err
	}
	return tx.Commit()
}

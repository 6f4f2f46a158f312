package repositories

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/examples/more/repositories/shopdb"
)

// SQLC is a repository with the code that sqlc has generated from queries.sql and schema.sql.
type SQLC struct{ DB *sql.DB }

// Sell records an order.
func (r SQLC) Sell(ctx context.Context, o Order) error {
	tx, err := r.DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	q := shopdb.New(r.DB).WithTx(tx)
	if err := q.TakeFromStock(ctx, o.Item); err != nil {
		return err
	}
	if err := q.AddSale(ctx, shopdb.AddSaleParams{OrderID: o.ID, Item: o.Item}); err != nil {
		return err
	}
	return tx.Commit()
}

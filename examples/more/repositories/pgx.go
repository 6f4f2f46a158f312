package repositories

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Pool is what PGX needs of a *pgxpool.Pool.
type Pool interface {
	Begin(ctx context.Context) (pgx.Tx, error)
}

// PGX is a repository on pgx.
type PGX struct{ Pool Pool }

// Sell records an order.
func (r PGX) Sell(ctx context.Context, o Order) error {
	return pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error { return pgxSell(ctx, tx, o) })
}

func pgxSell(ctx context.Context, tx pgx.Tx, o Order) error {
	// Two statements, one round trip.
	var writes pgx.Batch
	writes.Queue(takeFromStock, o.Item)
	writes.Queue(addSale, o.ID, o.Item)
	if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
		return err
	}

	// Begin makes a savepoint. This part can be undone without the rest.
	gift, err := tx.Begin(ctx)
	if err != nil {
		return err
	}
	if _, err := gift.Exec(ctx, "INSERT INTO gifts (order_id) VALUES ($1)", o.ID); err != nil {
		return err
	}
	if !o.gift() {
		return gift.Rollback(ctx)
	}
	return gift.Commit(ctx)
}

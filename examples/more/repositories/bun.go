package repositories

import (
	"context"
	"database/sql"

	"github.com/uptrace/bun"
	"github.com/uptrace/bun/dialect/pgdialect"
)

// Bun is a repository on bun.
type Bun struct{ db *bun.DB }

// NewBun returns a repository on db.
func NewBun(db *sql.DB) Bun { return Bun{bun.NewDB(db, pgdialect.New())} }

type bunStock struct {
	bun.BaseModel `bun:"table:stock"`

	Item string `bun:",pk"`
	N    int64
}

type bunSale struct {
	bun.BaseModel `bun:"table:sales"`

	OrderID int64
	Item    string
}

// Sell records an order.
func (b Bun) Sell(ctx context.Context, o Order) error {
	return b.db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
		_, err := tx.NewUpdate().Model((*bunStock)(nil)).Set("n = n - 1").Where("item = ?", o.Item).Exec(ctx)
		if err != nil {
			return err
		}
		_, err = tx.NewInsert().Model(&bunSale{OrderID: o.ID, Item: o.Item}).Exec(ctx)
		return err
	})
}

package repositories

import (
	"context"
	"database/sql"

	"github.com/avito-tech/go-transaction-manager/trm/v2"
	trmcontext "github.com/avito-tech/go-transaction-manager/trm/v2/context"
	"github.com/avito-tech/go-transaction-manager/trm/v2/drivers"
	"github.com/avito-tech/go-transaction-manager/trm/v2/manager"
)

// Managed is a repository on go-transaction-manager, which keeps the transaction in the context.
type Managed struct{ manager trm.Manager }

// NewManaged returns a repository on db.
func NewManaged(db *sql.DB) Managed {
	return Managed{manager.Must(func(ctx context.Context, _ trm.Settings) (context.Context, trm.Transaction, error) {
		tx, err := db.BeginTx(ctx, nil)
		return ctx, managedTx{drivers.NewIsClosed(), tx}, err
	})}
}

// Sell records an order.
func (r Managed) Sell(ctx context.Context, o Order) error {
	return r.manager.Do(ctx, func(ctx context.Context) error {
		if err := r.exec(ctx, takeFromStock, o.Item); err != nil {
			return err
		}
		return r.exec(ctx, addSale, o.ID, o.Item)
	})
}

// exec uses the transaction of its caller, or begins one.
func (r Managed) exec(ctx context.Context, query string, args ...any) error {
	return r.manager.Do(ctx, func(ctx context.Context) error {
		tx, _ := trmcontext.DefaultManager.Default(ctx).Transaction().(*sql.Tx)
		_, err := tx.ExecContext(ctx, query, args...)
		return err
	})
}

// managedTx is a minimal trm.Transaction, in place of the library's module drivers/sql.
type managedTx struct {
	*drivers.IsClosed

	tx *sql.Tx
}

func (t managedTx) Transaction() any { return t.tx }

func (t managedTx) Commit(context.Context) error {
	defer t.Close()
	return t.tx.Commit()
}

func (t managedTx) Rollback(context.Context) error {
	defer t.Close()
	return t.tx.Rollback()
}

package replicas

import (
	"context"
	"database/sql"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"gorm.io/driver/postgres"
	"gorm.io/gorm"
	"gorm.io/plugin/dbresolver"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	selectStock = "SELECT n FROM stock WHERE item = $1"
	saveSale    = "WITH sale AS (INSERT INTO sales VALUES ($1)) UPDATE stock SET n = $2 WHERE item = $1"
)

// repository reads the stock of an item with both query methods of its library, and saves it with a sale.
type repository struct {
	byRow, byRows func(ctx context.Context, item string) (int, error)
	save          func(ctx context.Context, item string, n int) error
}

type sqlPool interface {
	ExecContext(context.Context, string, ...any) (sql.Result, error)
	QueryContext(context.Context, string, ...any) (*sql.Rows, error)
	QueryRowContext(context.Context, string, ...any) *sql.Row
}

func onSQL(writes, reads sqlPool) repository {
	return repository{
		byRow: func(ctx context.Context, item string) (n int, err error) {
			err = reads.QueryRowContext(ctx, selectStock, item).Scan(&n)
			return n, err
		},
		byRows: func(ctx context.Context, item string) (n int, err error) {
			rows, err := reads.QueryContext(ctx, selectStock, item)
			if err != nil {
				return 0, err
			}
			defer rows.Close()
			rows.Next()
			err = rows.Scan(&n)
			return n, err
		},
		save: func(ctx context.Context, item string, n int) error {
			_, err := writes.ExecContext(ctx, saveSale, item, n)
			return err
		},
	}
}

type pgxPool interface {
	Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
	Query(context.Context, string, ...any) (pgx.Rows, error)
	QueryRow(context.Context, string, ...any) pgx.Row
}

func onPGX(writes, reads pgxPool) repository {
	return repository{
		byRow: func(ctx context.Context, item string) (n int, err error) {
			err = reads.QueryRow(ctx, selectStock, item).Scan(&n)
			return n, err
		},
		byRows: func(ctx context.Context, item string) (int, error) {
			rows, err := reads.Query(ctx, selectStock, item)
			if err != nil {
				return 0, err
			}
			return pgx.CollectOneRow(rows, pgx.RowTo[int])
		},
		save: func(ctx context.Context, item string, n int) error {
			_, err := writes.Exec(ctx, saveSale, item, n)
			return err
		},
	}
}

type sale struct{ Item string }

func onGORM(db *gorm.DB) repository {
	return repository{
		byRow: func(ctx context.Context, item string) (n int, err error) {
			err = db.WithContext(ctx).Clauses(dbresolver.Read).Raw(selectStock, item).Row().Scan(&n)
			return n, err
		},
		byRows: func(ctx context.Context, item string) (int, error) {
			var stock struct{ N int }
			err := db.WithContext(ctx).Table("stock").Take(&stock, "item = ?", item).Error
			return stock.N, err
		},
		save: func(ctx context.Context, item string, n int) error {
			if err := db.WithContext(ctx).Create(&sale{item}).Error; err != nil {
				return err
			}
			return db.WithContext(ctx).Table("stock").Where("item = ?", item).Update("n", n).Error
		},
	}
}

// onPlainResolver uses dbresolver without the recipe.
func onPlainResolver(t *testing.T, joining *sql.DB, c dbresolver.Config) repository {
	db, err := gorm.Open(dialectors(joining)[0])
	testkit.Must(t, err)
	testkit.Must(t, db.Use(dbresolver.Register(c)))

	return onGORM(db)
}

func dialectors(db *sql.DB) []gorm.Dialector {
	return []gorm.Dialector{postgres.New(postgres.Config{Conn: db})}
}

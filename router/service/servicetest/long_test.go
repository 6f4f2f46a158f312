//go:build long

package servicetest_test

import (
	"context"
	"database/sql"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestNativePgx(t *testing.T) {
	t.Parallel()
	shop := servicetest.NewPool(t, pgxpool.New, testkit.Postgres(t), pgxinbox.Database, schema, config,
		func(app *service.App, pool *pgxpool.Pool) http.Handler {
			db := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
			service.Handle(app, paid, func(ctx context.Context, o Order) error {
				if _, err := db.Exec(ctx, "UPDATE stock SET n = n - 1"); err != nil {
					return err
				}
				return reserved.Publish(ctx, app, o)
			}, service.Options{})
			service.Handle(app, placed, func(ctx context.Context, _ Order) error {
				var n int
				if err := db.QueryRow(ctx, "SELECT n FROM stock").Scan(&n); err != nil {
					return err
				}
				_, err := db.Exec(ctx, "UPDATE stock SET n = $1", n-1)
				return err
			}, service.Options{})
			return nil
		})

	shop.Deliver(t, servicetest.Send(paid, Order{ID: "o-1"}))
	wantStock(t, shop, 9)
	mentions(t, reported(t, shop, twoOrders()...), "long_test.go:", "reads without a lock")
}

func TestAMistakeIsFoundBehindAnotherHandler(t *testing.T) {
	t.Parallel()
	shop := on(t, "postgres", func(app *service.App, db *sql.DB) http.Handler {
		service.Handle(app, placed, func(ctx context.Context, o Order) error { return paid.Publish(ctx, app, o) }, service.Options{})
		service.HandleBatch(app, paid, func(ctx context.Context, _ []Order) error { return decrement(ctx, db) }, service.Options{})
		return nil
	})
	mentions(t, reported(t, shop, twoOrders()[0]), `"orders.paid"`, "rig_test.go:", "writes to stock outside", "app.DB()")
}

func TestABatchMustNotDependOnItsSize(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		service.HandleBatch(app, placed, func(ctx context.Context, _ []Order) error { return decrement(ctx, app.DB()) }, service.Options{})
		return nil
	})
	mentions(t, reported(t, shop, twoOrders()...), "must not depend on the others")
}

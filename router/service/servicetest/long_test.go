//go:build long

package servicetest_test

import (
	"context"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestNativePgx(t *testing.T) {
	t.Parallel()
	declared := func(pool *pgxpool.Pool, c pgxinbox.Config) inbox.Database {
		c.Isolation = pgx.ReadCommitted
		return pgxinbox.Database(pool, c)
	}
	shop := servicetest.NewPool(t, pgxpool.New, testkit.Postgres(t), declared, schema, config,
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

func TestACheckBeforeAnInsertIsFoundBetweenRequests(t *testing.T) {
	t.Parallel()
	shop := servicetest.New(t, testkit.Postgres(t), declaredPostgres, schema, config, func(app *service.App, _ *sql.DB) http.Handler {
		once := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ann" }})
		return once(placeOrder(func(ctx context.Context, o Order) error {
			var n int
			if err := app.DB().QueryRowContext(ctx, "SELECT count(*) FROM stock").Scan(&n); err != nil || n > 1 {
				return err
			}
			_, err := app.DB().ExecContext(ctx, "INSERT INTO stock VALUES ($1, 1)", o.Item)
			return err
		}))
	})

	request := func(item string) servicetest.Input {
		r := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(`{"item":"`+item+`"}`))
		r.Header.Set("Idempotency-Key", item)
		return servicetest.Request(nil, r)
	}
	mentions(t, reported(t, shop, request("desk"), request("chair")), "reads without a lock", "SELECT count(*) FROM stock")
}

func TestACounterInMemoryIsFound(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, db *sql.DB) http.Handler {
		var sold atomic.Int64
		return reserving(func(ctx context.Context, db *sql.DB) error {
			_, err := db.ExecContext(ctx, "UPDATE stock SET n = 10 - ?", sold.Add(1))
			return err
		})(app, db)
	})
	mentions(t, reported(t, shop, twoOrders()[0]), "does not write the same when it runs again")
}

func TestAnIgnoredErrorOfACallIsFound(t *testing.T) {
	t.Parallel()
	url, charged := provider(t)
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		service.HandleCall(app, charge, paid, func(ctx context.Context, o Order) (Order, error) {
			if post(ctx, sendsKeys, url) != nil {
				o.Item = "declined"
			}
			return o, nil
		}, calls.Config{Remembers: service.Day}, service.Options{})
		return nil
	}, charged)
	mentions(t, reported(t, shop, servicetest.Send(charge, Order{ID: "o-1"})), "ignores the error of a call")
}

func TestCallsWithFindOrWithoutAPromisePass(t *testing.T) {
	t.Parallel()
	o := Order{ID: "o-1"}
	find := func(ctx context.Context, _ string) (*message.Message, error) { return paid.Message(ctx, o) }

	findBy := service.FindBy(charge, paid, func(_ context.Context, got Order) (Order, bool, error) { return o, got.ID == o.ID, nil })

	for want, c := range map[string]calls.Config{
		"FindAfter": {Find: find, FindAfter: time.Millisecond}, "FindAfter (2ms)": {FindBy: findBy, FindAfter: 2 * time.Millisecond},
		"needs an operator": {},
	} {
		url, charged := provider(t)
		got := deliver(t, on(t, "sqlite", paying(url, sendsKeys, c), charged), servicetest.Send(charge, o, "tenant", "acme"))
		if mentions(t, got.log, want); got.failure != "" {
			t.Error(got.failure)
		}
	}
}

func TestAHeldMessageIsFollowed(t *testing.T) {
	t.Parallel()
	shop := on(t, "postgres", func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, placed, func(ctx context.Context, _ Order) error { return decrement(ctx, app.DB()) },
			service.Options{Order: &order.Config{}})
		return nil
	})

	numbered := func(n string) servicetest.Input {
		return servicetest.Send(placed, Order{ID: n}, order.GroupHeader, "lamp", order.NumberHeader, n)
	}
	shop.Deliver(t, numbered("2"))
	wantStock(t, shop, 10)
	shop.Deliver(t, numbered("1"))
	wantStock(t, shop, 8)
}

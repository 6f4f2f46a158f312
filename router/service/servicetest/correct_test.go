package servicetest_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"net/http"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestLockedUpdatesPass(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, store := range testkit.Sample(t, "postgres", "mariadb") {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			shop := on(t, store, func(app *service.App, db *sql.DB) http.Handler {
				service.Handle(app, paid, func(ctx context.Context, _ Order) error { return decrement(ctx, app.DB()) }, service.Options{})
				return reserving(readThenWrite(" FOR UPDATE"))(app, db)
			})
			inputs := slices.Concat([]servicetest.Input{servicetest.Send(paid, Order{})}, twoOrders())
			inputs = inputs[testkit.Size(1, 0):]
			shop.Deliver(t, inputs...)
			wantStock(t, shop, 10-len(inputs))
		})
	}
}

func TestAReadAndItsSavePassWithDefaultSettings(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, store := range testkit.Sample(t, "postgres", "mariadb") {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			shop := on(t, store, reserving(readThenWrite("")))
			shop.Deliver(t, twoOrders()...)
			wantStock(t, shop, 8)
		})
	}
}

func TestACallThatMayRepeatPasses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, mailed := provider(t)
	shop := on(t, "sqlite", paying(url, sendsNoKeys, calls.Config{MayRepeat: true}), mailed)

	shop.Deliver(t, servicetest.Send(charge, Order{ID: "o-1"}))
	if got := servicetest.Published(shop, paid); len(got) != 1 {
		t.Errorf("answers: %+v", got)
	}
}

// A cut at the group's first statement must not stop the group. The two types give another result in each order, so only the ordering keeps them from racing.
func TestTypesAndOrderApply(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	group := func(o Order) string { return o.Item }
	doubled := service.Topic[Order]{Name: "stock", Type: "doubled", Group: group}
	taken := service.Topic[Order]{Name: "stock", Type: "taken", Group: group}
	counted := service.Topic[Order]{Name: "stock", Type: "counted", Group: group}

	shop := on(t, "postgres", func(app *service.App, _ *sql.DB) http.Handler {
		o := service.Options{Order: &order.Config{}, MaxAttempts: 1}
		service.Handle(app, doubled, func(ctx context.Context, _ Order) error {
			_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = 2 * n")
			return err
		}, o)
		service.Handle(app, taken, func(ctx context.Context, _ Order) error { return readThenWrite("")(ctx, app.DB()) }, o)
		service.Handle(app, counted, func(context.Context, Order) error { return nil }, o)
		return nil
	})

	shop.Deliver(t, servicetest.Send(doubled, Order{Item: "lamp"}), servicetest.Send(taken, Order{Item: "lamp"}))
	if wantStock(t, shop, 19); !slices.Equal(shop.Unreached(), []string{"stock (counted)"}) {
		t.Errorf("unreached: %q", shop.Unreached())
	}
}

func TestPatternsMiddlewareBatchesAndRetriesApply(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	noted := service.Topic[Order]{Name: "audit", Type: "noted", EventID: func(o Order) string { return o.ID }}
	c := service.Config{Name: "shop", Propagate: []string{"via"}, Router: router.Config{Topics: rabbit.TopicExchange("events", "shop")}}
	c.Middleware = append(c.Middleware, service.MiddlewareFunc(func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		return next(service.WithHeader(ctx, "via", in.Topic))
	}))

	var largest int
	shop := servicetest.New(t, "sqlite", sqliteinbox.Database, schema, c, func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, charge, func(ctx context.Context, _ Order) error {
			var n int
			if err := app.DB().QueryRowContext(ctx, "SELECT n FROM stock").Scan(&n); err != nil || n == 10 {
				return errors.Join(err, errors.New("nothing is reserved yet"))
			}
			return noted.Publish(ctx, app, Order{ID: rand.Text()}) // a new value may have a new ID
		}, service.Options{})
		service.HandleBatch(app, service.Topic[Order]{Name: "orders.*"}, func(ctx context.Context, all []Order) error {
			largest = max(largest, len(all))
			_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - ?", len(all))
			return err
		}, service.Options{})
		return nil
	})

	shop.Deliver(t, servicetest.Send(charge, Order{}), servicetest.Send(placed, Order{}), servicetest.Send(paid, Order{}))
	wantStock(t, shop, 8)
	if got := servicetest.Published(shop, noted); len(got) != 1 || got[0].Headers["via"] != charge.Name || largest != 2 {
		t.Errorf("published %+v, and the largest batch had %d messages", got, largest)
	}
	if got := servicetest.Published(shop, service.Topic[Order]{Name: "audit", Type: "other"}); len(got) > 0 {
		t.Errorf("of another type: %+v", got)
	}
}

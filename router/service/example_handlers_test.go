package service_test

import (
	"context"
	"log"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Logging for all handlers, and Watermill's rate limit for one.
func ExampleMiddleware() {
	logger := slog.Default()
	logging := service.MiddlewareFunc(func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		began := time.Now()
		err := next(ctx)
		logger.InfoContext(ctx, "handled", "topic", in.Topic, "tenant", service.Header(ctx, "Tenant"), "took", time.Since(began), "err", err)
		return err
	})
	config := service.Config{Name: "shop", Concurrency: 1, Middleware: []service.Middleware{logging}, Propagate: []string{"Tenant"}}
	slowly := service.Options{Middleware: service.FromWatermill(middleware.NewThrottle(10, time.Second).Middleware)}
	_, _ = config, slowly
}

// Two types on one queue, whose producer sends no ID of the event, and a new time with each copy.
func ExampleTopic_KeyBy() {
	type Paid struct {
		Order  string
		Cents  int
		SentAt time.Time
	}
	type Cancelled struct{ Order string }
	var (
		app    *service.App
		ship   func(context.Context, Paid) error
		refund func(context.Context, Cancelled) error
	)

	paid := service.Topic[Paid]{Name: "orders", Type: "order-paid"}
	cancelled := service.Topic[Cancelled]{Name: "orders", Type: "order-cancelled"}

	service.Handle(app, paid, ship, service.Options{
		KeyFunc:     paid.KeyBy("order", func(p Paid) string { return p.Order }),
		Fingerprint: paid.FingerprintBy(func(p Paid) any { return p.Cents }),
	})
	service.Handle(app, cancelled, refund, service.Options{
		KeyFunc: cancelled.KeyBy("order", func(c Cancelled) string { return c.Order }),
	})
}

// The producer sends no event_id, and a new time with each copy.
func ExampleTopic_FingerprintBy() {
	type Payment struct {
		ID     string `json:"id"`
		Cents  int    `json:"cents"`
		SentAt string `json:"sentAt"`
	}
	var (
		app    *service.App
		credit func(context.Context, Payment) error
	)
	payments := service.Topic[Payment]{Name: "payments"}

	service.Handle(app, payments, credit, service.Options{
		Key:         "json:/id",
		Fingerprint: payments.FingerprintBy(func(p Payment) any { return p.Cents }),
	})
}

// One statement writes all orders of a batch. An order without an item becomes a dead letter.
func ExampleHandleBatch() {
	var (
		app       *service.App
		errNoItem error
	)
	sold := service.Topic[Order]{Name: "orders.sold"}

	service.HandleBatch(app, sold, func(ctx context.Context, orders []Order) error {
		items, failed := make([]string, len(orders)), inbox.Failures{}
		for i, o := range orders {
			if items[i] = o.Item; o.Item == "" {
				failed[i] = service.Permanent(errNoItem)
			}
		}
		if len(failed) > 0 {
			return failed
		}
		_, err := app.DB().ExecContext(ctx, "INSERT INTO sales (item) SELECT unnest($1::text[])", pq.Array(items))
		return err
	}, service.Options{})
}

// Events that carry the whole state need no ordering: the highest version wins.
func ExampleHandle_highestVersion() {
	type Change struct {
		Order, State string
		Version      int
	}
	var app *service.App

	service.Handle(app, service.Topic[Change]{Name: "orders.changes"}, func(ctx context.Context, c Change) error {
		_, err := app.DB().ExecContext(ctx, `INSERT INTO orders (id, state, version) VALUES ($1, $2, $3)
			ON CONFLICT (id) DO UPDATE SET state = excluded.state, version = excluded.version
			WHERE orders.version < excluded.version`, c.Order, c.State, c.Version)
		return err
	}, service.Options{})
}

// A service that has handled messages before starts in observe mode, and consults its old table of event IDs.
func ExampleConfig_adopting() {
	var store pginbox.Config // for pginbox.Database
	store.Already = func(ctx context.Context, c inbox.Claim) (already bool, err error) {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return false, err
		}
		err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT FROM handled WHERE event_id = $1)", c.Key).Scan(&already)
		return already, err
	}

	config := service.Config{Name: "shop", Concurrency: 1}
	config.Router.Stack.Mode = inbox.Observe
	config.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.WouldBe != e.Outcome {
			log.Printf("%s would be a %s", e.Claim.Key, e.WouldBe)
		}
	}
	_, _ = store, config
}

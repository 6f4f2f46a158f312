package service_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The broker delivers an order twice, and the stock falls once.
func ExampleHandle() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	orders := service.Topic[Order]{Name: "orders.stock"}
	service.Handle(app, orders, func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{})

	fmt.Println(shop.deliver("orders.stock", "e-1", `{"id":"o-1","item":"lamp"}`)) // e-1 is the header event_id
	fmt.Println(shop.deliver("orders.stock", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.query("SELECT n FROM stock"), "of 3 left")
	// Output:
	// processed
	// duplicate
	// 2 of 3 left
}

// Logging for all handlers, and Watermill's rate limit for one. The tenant's header follows to the next message.
func ExampleMiddleware() {
	logging := service.MiddlewareFunc(func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		err := next(ctx)
		fmt.Printf("handled %s for %s, error: %v\n", in.Topic, service.Header(ctx, "Tenant"), err)
		return err
	})
	config := service.Config{Name: "shop", Middleware: []service.Middleware{logging}, Propagate: []string{"Tenant"}}
	slowly := service.Options{Middleware: service.FromWatermill(middleware.NewThrottle(10, time.Second).Middleware)}
	app, shop := openShop(config) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	ship := service.Topic[Order]{Name: "orders.ship"}
	service.Handle(app, service.Topic[Order]{Name: "orders.paid"}, func(ctx context.Context, o Order) error {
		return ship.Publish(ctx, app, o)
	}, service.Options{})
	service.Handle(app, ship, printing[Order]("shipped"), slowly)

	shop.deliver("orders.paid", "e-1", `{"id":"o-1","item":"lamp"}`, "Tenant", "acme")
	// Output:
	// handled orders.paid for acme, error: <nil>
	// shipped {ID:o-1 Item:lamp}
	// handled orders.ship for acme, error: <nil>
}

// Two types on one queue, whose producer sends no ID of the event, and a new time with each copy.
func ExampleTopic_KeyBy() {
	type Paid struct {
		Order  string
		Cents  int
		SentAt string
	}
	type Cancelled struct{ Order string }

	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	ship := printing[Paid]("ship")
	refund := printing[Cancelled]("refund")

	paid := service.Topic[Paid]{Name: "orders", Type: "order-paid"}
	cancelled := service.Topic[Cancelled]{Name: "orders", Type: "order-cancelled"}

	service.Handle(app, paid, ship, service.Options{
		KeyFunc:     paid.KeyBy("order", func(p Paid) string { return p.Order }),
		Fingerprint: paid.FingerprintBy(func(p Paid) any { return p.Cents }),
	})
	service.Handle(app, cancelled, refund, service.Options{
		KeyFunc: cancelled.KeyBy("order", func(c Cancelled) string { return c.Order }),
	})

	fmt.Println(shop.deliver("orders", "", `{"Order":"o-1","Cents":250,"SentAt":"09:00"}`, "amqp-type", "order-paid"))
	fmt.Println(shop.deliver("orders", "", `{"Order":"o-1","Cents":250,"SentAt":"09:05"}`, "amqp-type", "order-paid"))
	fmt.Println(shop.deliver("orders", "", `{"Order":"o-1"}`, "amqp-type", "order-cancelled"))
	// Output:
	// ship {Order:o-1 Cents:250 SentAt:09:00}
	// processed
	// duplicate
	// refund {Order:o-1}
	// processed
}

// The producer sends no event_id, and a new time with each copy.
func ExampleTopic_FingerprintBy() {
	type Payment struct {
		ID     string `json:"id"`
		Cents  int    `json:"cents"`
		SentAt string `json:"sentAt"`
	}

	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	credit := printing[Payment]("credit")
	payments := service.Topic[Payment]{Name: "payments"}

	service.Handle(app, payments, credit, service.Options{
		Key:         "json:/id",
		Fingerprint: payments.FingerprintBy(func(p Payment) any { return p.Cents }),
	})

	fmt.Println(shop.deliver("payments", "", `{"id":"p-1","cents":250,"sentAt":"09:00"}`))
	fmt.Println(shop.deliver("payments", "", `{"id":"p-1","cents":250,"sentAt":"09:05"}`))
	fmt.Println(shop.deliver("payments", "", `{"id":"p-1","cents":999,"sentAt":"09:10"}`)) // not a copy
	// Output:
	// credit {ID:p-1 Cents:250 SentAt:09:00}
	// processed
	// duplicate
	// dead letter
}

// One statement writes all orders of a batch, from which duplicates are removed. A batch has the messages that arrived
// while the previous one ran, so here each has one.
func ExampleHandleBatch() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	shop.exec("CREATE TABLE sales (item TEXT)")

	service.HandleBatch(app, service.Topic[Order]{Name: "orders.sold"}, func(ctx context.Context, orders []Order) error {
		list, err := json.Marshal(orders)
		if err != nil {
			return err
		}
		_, err = app.DB().ExecContext(ctx, "INSERT INTO sales SELECT value ->> 'item' FROM json_each($1)", string(list))
		return err
	}, service.Options{})

	fmt.Println(shop.deliver("orders.sold", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("orders.sold", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("orders.sold", "e-2", `{"id":"o-2","item":"desk"}`))
	fmt.Println(shop.query("SELECT group_concat(item ORDER BY item) FROM sales"))
	// Output:
	// processed
	// duplicate
	// processed
	// desk,lamp
}

// One statement writes all orders of a batch. An order without an item becomes a dead letter.
func ExampleHandleBatch_postgreSQL() {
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

	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	service.Handle(app, service.Topic[Change]{Name: "orders.changes"}, func(ctx context.Context, c Change) error {
		_, err := app.DB().ExecContext(ctx, `INSERT INTO orders (id, state, version) VALUES ($1, $2, $3)
			ON CONFLICT (id) DO UPDATE SET state = excluded.state, version = excluded.version
			WHERE orders.version < excluded.version`, c.Order, c.State, c.Version)
		return err
	}, service.Options{})

	shop.deliver("orders.changes", "e-3", `{"Order":"o-1","State":"shipped","Version":3}`)
	shop.deliver("orders.changes", "e-2", `{"Order":"o-1","State":"paid","Version":2}`) // comes late
	fmt.Println(shop.query("SELECT state FROM orders"))
	// Output: shipped
}

// A service that has handled messages before starts in observe mode, and consults its old table of event IDs.
func ExampleConfig_adopting() {
	log := log.New(os.Stdout, "", 0)
	shop := newDemo() // a SQLite database
	defer shop.close()
	shop.exec("CREATE TABLE handled (event_id TEXT); INSERT INTO handled VALUES ('e-1')")

	var store sqliteinbox.Config
	store.Already = func(ctx context.Context, c inbox.Claim) (already bool, err error) {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return false, err
		}
		err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM handled WHERE event_id = $1)", c.Key).Scan(&already)
		return already, err
	}

	config := service.Config{Name: "shop"}
	config.Router.Stack.Mode = inbox.Observe
	config.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.WouldBe != e.Outcome {
			log.Printf("%s would be a %s", e.Claim.Key, e.WouldBe)
		}
	}
	app := shop.open(store, config)
	service.Handle(app, service.Topic[Order]{Name: "stock"}, printing[Order]("booked"), service.Options{})

	shop.deliver("stock", "e-1", `{"id":"o-1","item":"lamp"}`) // observe mode skips nothing
	shop.deliver("stock", "e-2", `{"id":"o-2","item":"desk"}`)
	// Output:
	// booked {ID:o-1 Item:lamp}
	// e-1 would be a duplicate
	// booked {ID:o-2 Item:desk}
}

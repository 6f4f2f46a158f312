package service_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The update and the message commit together. With the EventID, an order ships once, whichever handler asks for it.
func ExampleTopic_Publish() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	paid := service.Topic[Order]{Name: "orders.paid"}
	ship := service.Topic[Order]{Name: "orders.ship", EventID: func(o Order) string { return "ship-" + o.ID }}

	service.Handle(app, paid, func(ctx context.Context, o Order) error {
		if _, err := app.DB().ExecContext(ctx, "UPDATE orders SET state = 'paid' WHERE id = $1", o.ID); err != nil {
			return err
		}
		return ship.Publish(ctx, app, o)
	}, service.Options{})
	service.Handle(app, ship, printing[Order]("shipped"), service.Options{})

	fmt.Println(shop.deliver("orders.paid", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("orders.paid", "e-2", `{"id":"o-1","item":"lamp"}`)) // asks for the same shipment
	fmt.Println(shop.query("SELECT state FROM orders"))
	// Output:
	// shipped {ID:o-1 Item:lamp}
	// processed
	// processed
	// paid
}

// An order expires unless it is paid within 30 minutes.
func ExampleTopic_PublishAt() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	placed := service.Topic[Order]{Name: "orders.placed"}
	overdue := service.Topic[Order]{Name: "orders.overdue"}

	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		return overdue.PublishAt(ctx, app, time.Now().Add(30*time.Minute), "pay-"+o.ID, o)
	}, service.Options{})

	service.Handle(app, overdue, func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE orders SET state = 'expired' WHERE id = $1 AND state = 'placed'", o.ID)
		return err
	}, service.Options{})

	shop.deliver("orders.placed", "e-1", `{"id":"o-1","item":"lamp"}`)
	timers, err := app.Outbox().Unsent(context.Background(), "e-1")
	check(err)
	for _, timer := range timers {
		fmt.Println(timer.Topic, "is sent in", timer.SendAt.Sub(timer.WrittenAt).Round(time.Minute))
	}

	// The customer pays in time.
	check(app.InTx(context.Background(), func(ctx context.Context) error {
		removed, err := app.Cancel(ctx, "pay-o-1")
		fmt.Println(removed, "timer cancelled")
		return err
	}))
	// Output:
	// orders.overdue is sent in 30m0s
	// 1 timer cancelled
}

// With pgx, repositories get pgxinbox.DB in place of App.DB.
func ExampleOpen_pgx() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}

	app, err := service.Open(ctx, pgxinbox.Database(pool, pgxinbox.Config{}), "amqp://localhost", service.Config{Name: "shop"})
	if err != nil {
		log.Fatal(err)
	}
	db := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})

	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, func(ctx context.Context, o Order) error {
		_, err := db.Exec(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{})
}

// The repository knows nothing of Sekali. Its transaction becomes a savepoint in that of the message.
func ExampleApp_DB() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	db := app.DB()
	reserve := func(ctx context.Context, o Order) error {
		tx, err := db.BeginTx(ctx, nil) // a savepoint in the message's transaction
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item); err != nil {
			return err
		}
		return tx.Commit()
	}
	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, reserve, service.Options{})
	service.Handle(app, service.Topic[Order]{Name: "orders.unpaid"}, func(ctx context.Context, o Order) error {
		if err := reserve(ctx, o); err != nil {
			return err
		}
		return service.Permanent(errors.New("not paid")) // also rolls back what reserve has committed
	}, service.Options{})

	fmt.Println(shop.deliver("orders.stock", "e-1", `{"id":"o-1","item":"lamp"}`))
	fmt.Println(shop.deliver("orders.unpaid", "e-2", `{"id":"o-2","item":"lamp"}`))
	fmt.Println(shop.query("SELECT n FROM stock"), "of 3 left")
	// Output:
	// processed
	// dead letter
	// 2 of 3 left
}

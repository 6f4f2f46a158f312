package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

// A payment that has overtaken its order lets the order pass, and runs right after it.
func ExampleNotYet() {
	c := shopConfig
	c.Exchange = "events"
	app, shop := openShop(c) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	place := func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO orders VALUES ($1, 'placed', 1)", o.ID)
		return err
	}
	paid := make(chan string, 1)
	pay := func(ctx context.Context, o Order) error {
		err := app.DB().QueryRowContext(ctx, "UPDATE orders SET state = 'paid' WHERE id = $1 RETURNING id", o.ID).Scan(&o.ID)
		if errors.Is(err, sql.ErrNoRows) {
			return service.NotYet(errors.New("the order is not placed"), time.Hour)
		}
		paid <- o.ID
		return err
	}
	byOrder := service.Options{Lane: "json:/id"}
	service.Handle(app, service.Topic[Order]{Name: "order.placed"}, place, byOrder)
	service.Handle(app, service.Topic[Order]{Name: "order.paid"}, pay, byOrder)

	fmt.Println(shop.deliver("order.paid", "e-2", `{"id":"o-2"}`))
	shop.deliver("order.placed", "e-1", `{"id":"o-2"}`)
	fmt.Println(<-paid, "is paid")
	// Output:
	// later
	// o-2 is paid
}

// An order whose payment has failed for good is cancelled, in place of a dead letter.
func ExampleTopic_OnFailure() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	payments := service.Topic[Order]{Name: "payments"}
	pay := func(context.Context, Order) error { return service.Permanent(errors.New("the account is closed")) }
	cancel := func(ctx context.Context, o Order, cause error) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE orders SET state = $1 WHERE id = $2", "cancelled: "+cause.Error(), o.ID)
		return err
	}
	service.Handle(app, payments, pay, service.Options{OnFailure: payments.OnFailure(cancel)})

	fmt.Println(shop.deliver("payments", "e-1", `{"id":"o-1"}`))
	fmt.Println(shop.deliver("payments", "e-1", `{"id":"o-1"}`))
	fmt.Println(shop.query("SELECT state FROM orders"))
	// Output:
	// processed
	// duplicate
	// cancelled: the account is closed
}

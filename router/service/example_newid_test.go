package service_test

import (
	"context"

	"github.com/sekali-mq/sekali/router/service"
)

// After a restore, the handler runs again and makes the same payment ID, so a search at the bank finds the charge.
func ExampleNewID() {
	for range 2 { // the second database knows nothing of the first run
		app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
		requestCharges(app)
		shop.deliver("orders.placed", "e-1", `{"id":"o-1","item":"lamp"}`)
		shop.close()
	}
	// Output:
	// charge {PaymentID:765e30f9-8529-8500-ac29-9f90b8462448 Order:o-1}
	// charge {PaymentID:765e30f9-8529-8500-ac29-9f90b8462448 Order:o-1}
}

func requestCharges(app *service.App) {
	type Charge struct{ PaymentID, Order string }
	orders, charges := service.Topic[Order]{Name: "orders.placed"}, service.Topic[Charge]{Name: "payments.charge"}

	service.Handle(app, orders, func(ctx context.Context, o Order) error {
		id, err := service.NewID(ctx, "payment")
		if err != nil {
			return err
		}

		return charges.Publish(ctx, app, Charge{PaymentID: id, Order: o.ID})
	}, service.Options{})
	service.Handle(app, charges, printing[Charge]("charge"), service.Options{})
}

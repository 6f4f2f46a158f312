package service_test

import (
	"context"

	"github.com/sekali-mq/sekali/router/service"
)

// After a restore, the handler runs again and makes the same payment ID, so a search at the bank finds the charge.
func ExampleNewID() {
	_ = requestCharges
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
}

package service_test

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/router/service"
)

type (
	Payment struct{ Order string }
	Receipt struct{ Order, Charge string }
)

var (
	payments = service.Topic[Payment]{Name: "payments.charge"}
	receipts = service.Topic[Receipt]{Name: "payments.charged"}
)

// Bank is the client of a payment provider. Each charge has the order number as its reference.
type Bank interface {
	Charge(ctx context.Context, p Payment) (Receipt, error)
	ByOrder(ctx context.Context, order string) (r Receipt, found bool, err error)
}

// A search by order number decides lost responses, and calls that a restore has lost.
func ExampleFindBy() {
	_ = takePayments
}

func takePayments(app *service.App, bank Bank) {
	find := service.FindBy(payments, receipts, func(ctx context.Context, p Payment) (Receipt, bool, error) {
		return bank.ByOrder(ctx, p.Order)
	})
	service.HandleCall(app, payments, receipts, bank.Charge, service.CallConfig{FindBy: find, FindAfter: time.Minute}, service.Options{})
}

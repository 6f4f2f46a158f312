package service_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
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

// Bank stands in for the client of a payment provider. Each charge has the order number as its reference.
type Bank struct {
	charges sync.Map
	lost    error // what Charge returns after it has charged
}

func (b *Bank) Charge(_ context.Context, p Payment) (Receipt, error) {
	fmt.Println("the bank charges", p.Order)
	r := Receipt{Order: p.Order, Charge: "ch-" + p.Order}
	b.charges.Store(p.Order, r)
	if b.lost != nil {
		return Receipt{}, b.lost
	}
	return r, nil
}

func (b *Bank) ByOrder(_ context.Context, order string) (r Receipt, found bool, err error) {
	charge, _ := b.charges.Load(order)
	r, found = charge.(Receipt)
	return r, found, nil
}

// A search by order number decides lost responses, and calls that a restore has lost. Other calls need no search.
func ExampleFindBy() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	bank := &Bank{}

	find := service.FindBy(payments, receipts, func(ctx context.Context, p Payment) (Receipt, bool, error) {
		return bank.ByOrder(ctx, p.Order)
	})
	service.HandleCall(app, payments, receipts, bank.Charge, service.CallConfig{FindBy: find, FindAfter: time.Minute}, service.Options{})
	service.Handle(app, receipts, printing[Receipt]("receipt"), service.Options{})

	fmt.Println(shop.deliver("payments.charge", "e-1", `{"Order":"o-1"}`))
	fmt.Println(shop.deliver("payments.charge", "e-1", `{"Order":"o-1"}`))
	// Output:
	// the bank charges o-1
	// receipt {Order:o-1 Charge:ch-o-1}
	// processed
	// duplicate
}

// The bank charges, but its response is lost. The search finds the charge, so the customer pays once.
func ExampleFindBy_lostResponse() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	bank := &Bank{lost: service.RetryAfter(errors.New("connection reset"), 200*time.Millisecond)} // the default is 5 s

	find := service.FindBy(payments, receipts, func(ctx context.Context, p Payment) (Receipt, bool, error) {
		return bank.ByOrder(ctx, p.Order)
	})
	// A real bank needs seconds to answer, and its search may lag by minutes.
	config := service.CallConfig{FindBy: find, Timeout: 200 * time.Millisecond, FindAfter: time.Millisecond}
	service.HandleCall(app, payments, receipts, bank.Charge, config, service.Options{})

	received := make(chan Receipt, 1)
	service.Handle(app, receipts, func(_ context.Context, r Receipt) error {
		received <- r
		return nil
	}, service.Options{})

	shop.deliver("payments.charge", "e-1", `{"Order":"o-1"}`)
	fmt.Printf("receipt %+v\n", <-received)
	// Output:
	// the bank charges o-1
	// receipt {Order:o-1 Charge:ch-o-1}
}

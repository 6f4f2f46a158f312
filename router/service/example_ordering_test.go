package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// The outbox numbers the changes of each order, and the consumer applies them in the order of these numbers.
func ExampleTopic_group() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	type Change struct{ Order, State string }
	applied := make(chan string, 3)
	apply := func(_ context.Context, c Change) error {
		applied <- c.State
		return nil
	}

	changes := service.Topic[Change]{Name: "orders.changes", Group: func(c Change) string { return c.Order }}
	service.Handle(app, changes, apply, service.Options{Order: &service.OrderConfig{}})

	shop.start()
	for _, state := range []string{"created", "paid", "shipped"} {
		check(app.InTx(context.Background(), func(ctx context.Context) error {
			return changes.Publish(ctx, app, Change{Order: "o-1", State: state})
		}))
	}
	fmt.Println(<-applied, <-applied, <-applied)
	// Output: created paid shipped
}

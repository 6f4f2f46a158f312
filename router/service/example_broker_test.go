package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A service on a transport without a URL gets one order twice.
func ExampleOpenOn() {
	ctx := context.Background()
	shop := newDemo() // a SQLite database
	defer shop.close()

	b := newTransport() // your broker.Broker, such as from pubsub.New
	defer b.Close()

	outcomes := make(chan inbox.Outcome, 2)
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) { outcomes <- e.Outcome }
	app, err := service.OpenOn(ctx, sqliteinbox.Database(shop.db, sqliteinbox.Config{}), b, config)
	check(err)
	defer app.Close()

	orders := service.Topic[Order]{Name: "orders"}
	service.Handle(app, orders, printing[Order]("sold"), service.Options{Key: "json:/id"})
	check(app.Start(ctx))

	for range 2 {
		check(app.InTx(ctx, func(ctx context.Context) error { return orders.Publish(ctx, app, Order{"o-1", "lamp"}) }))
		fmt.Println(<-outcomes)
	}
	check(app.Stop(ctx))
	// Output:
	// sold {ID:o-1 Item:lamp}
	// processed
	// duplicate
}

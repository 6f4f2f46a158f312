package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// Exchanges and queues that have their names already.
func ExampleConfig() {
	key := func(topic string) string { return topic + "-key" }
	config := service.Config{Name: "shop", Router: router.Config{Topics: rabbit.Topics{
		ExchangeKind: "direct", RoutingKey: key, BindingKey: key,
		Exchange: func(topic string) string { return topic + "-exchange" },
		Queue:    func(topic string) string { return topic + "-queue" },
	}}}
	app, shop := openShop(config) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	service.Handle(app, service.Topic[Order]{Name: "orders"}, func(ctx context.Context, o Order) error {
		fmt.Println(o.ID, "came with", service.Header(ctx, rabbit.MetadataRoutingKey))
		return nil
	}, service.Options{})

	shop.deliver("orders", "e-1", `{"id":"o-1","item":"lamp"}`)
	// Output: o-1 came with orders-key
}

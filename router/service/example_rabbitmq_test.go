package service_test

import (
	"context"
	"log"
	"os"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// On RabbitMQ, each topic is one queue, and retries and dead letters wait in the database.
func ExampleOpen_rabbitMQ() {
	ctx := context.Background()
	db := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	app, err := service.Open(ctx, db, "amqp://stock:secret@localhost/", service.Config{Name: "stock", Migrate: true})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}

// The service reads one queue, "stock", which is bound to the exchange "events" with the routing keys of its handlers.
func ExampleConfig_exchange() {
	config := service.Config{Name: "stock", Exchange: "events", Migrate: true}
	app, shop := openShop(config) // service.Open, on SQLite and service.InProcess
	defer shop.close()
	reserve := printing[OrderEvent]("reserve")
	ship := printing[OrderEvent]("ship")

	placed := service.Topic[OrderEvent]{Name: "order.placed"}
	paid := service.Topic[OrderEvent]{Name: "order.paid"}
	options := service.Options{
		Key:  "join(json:/order, header:amqp-routing-key)", // identifies one event
		Lane: "json:/order",                                // the events with one value stay in order
	}
	service.Handle(app, placed, reserve, options)
	service.Handle(app, paid, ship, options)

	shop.deliver("order.placed", "e-1", `{"order":"1234"}`)
	shop.deliver("order.placed", "e-2", `{"order":"1234"}`) // a duplicate
	shop.deliver("order.paid", "e-3", `{"order":"1234"}`)
	// Output:
	// reserve {Order:1234 State:}
	// ship {Order:1234 State:}
}

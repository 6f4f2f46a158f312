package service_test

import (
	"context"
	"database/sql"
	"log"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// On RabbitMQ, each topic is one queue, and retries and dead letters wait in the database.
func ExampleOpen_rabbitMQ() {
	ctx, pool := context.Background(), new(sql.DB) // from sql.Open
	db := pginbox.Database(pool, pginbox.Config{})

	app, err := service.Open(ctx, db, "amqp://stock:secret@localhost/", service.Config{Name: "stock", Migrate: true})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}

// All topics are routing keys of the topic exchange "events". A handler's topic may be a pattern, such as "orders.*".
func ExampleConfig_topicExchange() {
	config := service.Config{Name: "stock", Router: router.Config{Topics: rabbit.TopicExchange("events", "stock")}}
	app, shop := openShop(config) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	service.Handle(app, service.Topic[Order]{Name: "orders.*"}, printing[Order]("orders.* got"), service.Options{})

	shop.deliver("orders.paid", "e-1", `{"id":"o-1","item":"lamp"}`)
	shop.deliver("orders.cancelled", "e-2", `{"id":"o-2","item":"desk"}`)
	// Output:
	// orders.* got {ID:o-1 Item:lamp}
	// orders.* got {ID:o-2 Item:desk}
}

// The existing queue "stock" is bound with two routing keys, and each key has its own handler.
func ExampleTopic_routingKeys() {
	app, shop := openShop(service.Config{Name: "stock", NoDeclare: true})
	defer shop.close()
	reserve := printing[OrderEvent]("reserve")
	ship := printing[OrderEvent]("ship")

	placed := service.Topic[OrderEvent]{Name: "stock", Type: "order.placed", TypeFrom: "header:amqp-routing-key"}
	paid := service.Topic[OrderEvent]{Name: "stock", Type: "order.paid", TypeFrom: "header:amqp-routing-key"}
	options := service.Options{Key: "join(header:amqp-routing-key, json:/order)", Lane: "json:/order"}
	service.Handle(app, placed, reserve, options)
	service.Handle(app, paid, ship, options)
}

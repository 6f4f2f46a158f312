package service_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// withPoisonTopic publishes a message to topic when handle has failed for the third time.
func withPoisonTopic(events message.Publisher, topic string, handle message.NoPublishHandlerFunc) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		ctx := msg.Context()
		err := inbox.Savepoint(ctx, func(ctx context.Context) error {
			msg.SetContext(ctx)
			return handle(msg)
		})
		if err == nil || inbox.Attempt(ctx) < 3 {
			return err
		}

		failed := msg.Copy()
		failed.Metadata.Set(middleware.ReasonForPoisonedKey, err.Error())
		failed.SetContext(ctx)
		return events.Publish(topic, failed)
	}
}

// A converted application has no PoisonQueue. If another service reads your former poison topic, wrap the handler's function
// in withPoisonTopic. The writes of the third failure are rolled back, and an event is committed in place of a dead letter.
//
// Do not add the wrapper as middleware, because middleware may not hide an error. Panics, permanent errors and RetryAfter
// still end as dead letters.
func ExampleApp_NewRouter_poisonTopic() {
	shop := newDemo() // an SQLite file with three lamps in stock
	defer shop.close()
	app, router := shop.openWatermill(service.Config{}) // service.Open with service.Watermill, and App.NewRouter

	pubSub := newGoChannel()
	events := app.Publisher("events", pubSub)
	router.AddConsumerHandler("stock", "orders", pubSub, withPoisonTopic(events, "poison", func(msg *message.Message) error {
		if _, err := app.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1"); err != nil {
			return err
		}
		return errors.New("no such customer")
	}))
	shop.start()

	check(pubSub.Publish("orders", message.NewMessage("order-1", nil)))
	fmt.Println(firstOf(pubSub, "poison").Metadata.Get(middleware.ReasonForPoisonedKey))
	fmt.Println(shop.query("SELECT n FROM stock"), "lamps")
	// Output:
	// no such customer
	// 3 lamps
}

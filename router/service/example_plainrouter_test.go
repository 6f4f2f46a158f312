package service_test

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/service"
)

// allowPool lets the handlers of a plain router use the repositories and the publisher of a service.
func allowPool(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		msg.SetContext(service.AllowPool(msg.Context()))
		produced, err := next(msg)
		for _, out := range produced {
			out.SetContext(service.AllowPool(out.Context()))
		}
		return produced, err
	}
}

// While you convert a Watermill application one handler at a time, the other handlers stay on a second router. They can
// share the repositories on App.DB and the result of App.Publisher. Add allowPool as the plain router's first middleware, or
// Sekali refuses their statements and events. These handlers are not deduplicated.
//
// A router closes its subscribers and publishers when it ends. So give each router its own subscriber, and never give the
// plain router the publisher that you have passed to App.Publisher. Close the plain router before App.Close.
func ExampleAllowPool_plainRouter() {
	shop := newDemo() // an SQLite file with three lamps in stock
	defer shop.close()
	app, _ := shop.openWatermill(service.Config{}) // message.NewRouter and middleware.Attach

	plain, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)
	defer plain.Close()
	plain.AddMiddleware(allowPool)

	pubSub := newGoChannel()
	written := make(chan error, 1)
	plain.AddConsumerHandler("returns", "returned", pubSub, func(msg *message.Message) error {
		_, err := app.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n + 1")
		written <- err
		return err
	})
	go func() { check(plain.Run(context.Background())) }()

	check(pubSub.Publish("returned", message.NewMessage("return-1", nil)))
	check(<-written)
	fmt.Println(shop.query("SELECT n FROM stock"), "lamps")
	// Output: 4 lamps
}

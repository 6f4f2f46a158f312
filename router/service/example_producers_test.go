package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/router/service"
)

// A reply gets the correlation ID that the requester waits for.
func ExampleTopic_Publish_reply() {
	app, shop := openShop(shopConfig) // service.Open, on SQLite and service.InProcess
	defer shop.close()

	service.Handle(app, service.Topic[Order]{Name: "requests"}, func(ctx context.Context, o Order) error {
		return replyTo(ctx, app, o)
	}, service.Options{})

	// The requester's side.
	service.Handle(app, service.Topic[Order]{Name: "replies"}, func(ctx context.Context, o Order) error {
		fmt.Println("reply to", service.Header(ctx, "amqp-correlation-id"), o)
		return nil
	}, service.Options{})
	shop.deliver("requests", "e-1", `{"id":"o-1","item":"lamp"}`, "amqp-reply-to", "replies", "amqp-correlation-id", "c-7")
	// Output: reply to c-7 {o-1 lamp}
}

func replyTo(ctx context.Context, app *service.App, o Order) error {
	replies := service.Topic[Order]{Name: service.Header(ctx, "amqp-reply-to")}
	return replies.Publish(ctx, app, o)
}

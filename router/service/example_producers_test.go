package service_test

import (
	"context"

	"github.com/sekali-mq/sekali/router/service"
)

// A reply gets the correlation ID that the requester waits for.
func ExampleTopic_Publish_reply() {
	_ = replyTo
}

func replyTo(ctx context.Context, app *service.App, o Order) error {
	replies := service.Topic[Order]{Name: service.Header(ctx, "amqp-reply-to")}
	return replies.Publish(ctx, app, o)
}

// A Spring application declares the queue, and its JSON converter finds the class in a header.
func ExampleTopic_spring() {
	_ = forSpring
}

var forSpring = service.Topic[Order]{
	Name: "shipped", ConsumerDeclares: true, Type: "com.shop.Order", TypeFrom: "header:__TypeId__",
}

// Debezium repeats changes after a restart, with new timestamps.
func ExampleJSONAt_debezium() {
	_ = handleRowChanges
}

type RowChange struct {
	Op            string
	Before, After *Order
}

func handleRowChanges(app *service.App, apply func(context.Context, RowChange) error) {
	const position = "json:/source/lsn, json:/source/table, json:/op"
	rows := service.Topic[RowChange]{Name: "shop.public.orders", Codec: service.JSONAt[RowChange]("")}
	service.Handle(app, rows, apply, service.Options{
		Key:         "join(" + position + ", json:/after/id), join(" + position + ", json:/before/id)",
		Fingerprint: rows.FingerprintBy(func(c RowChange) any { return c }),
	})
}

package service_test

import (
	"context"
	"fmt"
	"os"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func addBilling(app *service.App, processor *cqrs.EventGroupProcessor, handlers ...cqrs.GroupEventHandler) error {
	service.DeclareTypes(app, "billing", cqrs.JSONMarshaler{}, handlers...)
	return processor.AddHandlersGroup("billing", handlers...)
}

// An event group declares its types, so that its next release can add one in a rolling deploy.
func ExampleDeclareTypes() {
	ctx := context.Background()
	d := newDemo()
	defer os.RemoveAll(d.dir)
	defer d.db.Close()

	app, err := service.Open(ctx, sqliteinbox.Database(d.db, sqliteinbox.Config{}), service.Watermill, shopConfig)
	check(err)
	defer app.Close()
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)

	pubSub := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})
	processor, err := cqrs.NewEventGroupProcessorWithConfig(router, cqrs.EventGroupProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) {
			return "orders", nil
		},
		SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return pubSub, nil
		},
		Marshaler: cqrs.JSONMarshaler{}, AckOnUnknownEvent: true,
	})
	check(err)
	check(addBilling(app, processor, cqrs.NewGroupEventHandler(func(_ context.Context, o *Order) error {
		fmt.Println("billed", o.ID)
		return nil
	})))

	check(app.Start(ctx))
	order, err := cqrs.JSONMarshaler{}.Marshal(Order{ID: "1"})
	check(err)
	check(pubSub.Publish("orders", order))
	check(app.Stop(ctx))
	// Output: billed 1
}

package service_test

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/service"
)

// CQRS processors take the router as usual. A bus takes the result of App.Publisher, so its events commit with the
// handler's writes. Here a command arrives twice, takes one lamp, and causes one event.
func Example_watermillCQRS() {
	type take struct{ Item string }
	type taken struct{ Item string }

	shop := newDemo() // an SQLite file with three lamps in stock
	defer shop.close()
	app, router := shop.openWatermill(service.Config{}) // message.NewRouter and middleware.Attach

	pubSub := newGoChannel()
	marshaler := cqrs.JSONMarshaler{GenerateName: cqrs.StructName}
	events, err := cqrs.NewEventBusWithConfig(app.Publisher("events", pubSub), cqrs.EventBusConfig{
		GeneratePublishTopic: func(cqrs.GenerateEventPublishTopicParams) (string, error) { return "events", nil },
		Marshaler:            marshaler,
	})
	check(err)

	commands, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor:  func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) { return pubSub, nil },
		Marshaler:              marshaler,
	})
	check(err)
	check(commands.AddHandlers(cqrs.NewCommandHandler("stock", func(ctx context.Context, c *take) error {
		if _, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = ?", c.Item); err != nil {
			return err
		}
		return events.Publish(ctx, taken{Item: c.Item})
	})))
	shop.start()

	command, err := marshaler.Marshal(take{Item: "lamp"})
	check(err)
	check(pubSub.Publish("commands", command, command))

	event := firstOf(pubSub, "events")
	fmt.Println(marshaler.NameFromMessage(event), string(event.Payload))
	fmt.Println(shop.query("SELECT n FROM stock"), "lamps")
	// Output:
	// taken {"Item":"lamp"}
	// 2 lamps
}

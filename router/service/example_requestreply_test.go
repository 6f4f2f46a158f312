package service_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A handler's error rolls back its transaction, and with it the error reply of Watermill's requestreply. To reply with an
// error, give the backend the result of App.Publisher, set AckCommandErrors, and do the work inside inbox.Savepoint. An error
// then rolls back only the work, and the reply commits. Each such error is final, and counts as a failure in "sekali status".
// So return an expected refusal in the reply's result instead.
//
// A handler that sends a command and waits for the reply needs another change, because the outbox would send the command only
// after the handler has returned. Make that handler a call, with HandlerConfig.Call, and give its command bus your plain
// publisher. Return the reply as an event, and let another handler store it.
func Example_watermillRequestReply() {
	type reservation struct{ Item string }

	shop := newDemo() // an SQLite file with three lamps in stock
	defer shop.close()
	app, router := shop.openWatermill(service.Config{}) // message.NewRouter and middleware.Attach

	pubSub := newGoChannel()
	backend, err := requestreply.NewPubSubBackend(requestreply.PubSubBackendConfig{
		Publisher:              app.Publisher("replies", pubSub), // the reply commits with the claim
		AckCommandErrors:       true,
		SubscriberConstructor:  func(requestreply.PubSubBackendSubscribeParams) (message.Subscriber, error) { return pubSub, nil },
		GenerateSubscribeTopic: func(requestreply.PubSubBackendSubscribeParams) (string, error) { return "replies", nil },
		GeneratePublishTopic:   func(requestreply.PubSubBackendPublishParams) (string, error) { return "replies", nil },
	}, requestreply.BackendPubsubJSONMarshaler[struct{}]{})
	check(err)

	reserve := requestreply.NewCommandHandler("reserve", backend, func(ctx context.Context, r *reservation) error {
		return inbox.Savepoint(ctx, func(ctx context.Context) error {
			if _, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = ?", r.Item); err != nil {
				return err
			}
			return errors.New("over the credit limit")
		})
	})

	processor, err := cqrs.NewCommandProcessorWithConfig(router, cqrs.CommandProcessorConfig{
		GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return "commands", nil },
		SubscriberConstructor:  func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) { return pubSub, nil },
		Marshaler:              cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	check(err)
	check(processor.AddHandlers(reserve))
	shop.start()

	request := message.NewMessage("request-1", []byte(`{"Item":"lamp"}`))
	request.Metadata = message.Metadata{"name": "reservation", requestreply.OperationIDMetadataKey: "op-1"}
	check(pubSub.Publish("commands", request))

	fmt.Println("reply:", firstOf(pubSub, "replies").Metadata.Get(requestreply.ErrorMetadataKey))
	fmt.Println(shop.query("SELECT n FROM stock"), "lamps")
	// Output:
	// reply: over the credit limit
	// 3 lamps
}

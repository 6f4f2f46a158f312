//go:build long

package crashes

import (
	"context"
	"encoding/json"
	"testing"

	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func init() { runWatermill = onAMQP }

// onAMQP runs the README's middleware.
func onAMQP(ctx context.Context, database inbox.Database, config service.Config, s scenario) error {
	router := message.NewDefaultRouter(nil)
	app, err := middleware.Attach(ctx, router, database, config)
	check(err)
	defer app.Close()

	c := wmamqp.NewDurableQueueConfig(s.PubSub)
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)
	publisher, err := sekaliamqp.NewPublisher(c, nil)
	check(err)
	app.Publisher("events", publisher)

	var subscriber interface {
		message.Subscriber
		message.SubscribeInitializer
	}
	if s.DropIn {
		subscriber, err = sekaliamqp.NewSubscriber(c, nil)
	} else {
		subscriber, err = wmamqp.NewSubscriber(c, nil)
	}
	check(err)
	check(subscriber.SubscribeInitialize(s.Topic))
	if s.Publish {
		topic := service.Topic[event]{Name: s.Topic}
		return s.publish(app, topic, topic)
	}

	poison, err := wmiddleware.PoisonQueue(publisher, "poison")
	check(err)
	router.AddMiddleware(poison, wmiddleware.Retry{MaxRetries: 2}.Middleware, wmiddleware.Recoverer, app.Middleware)
	router.AddConsumerHandler("record", s.Topic, subscriber, func(msg *message.Message) error {
		var e event
		check(json.Unmarshal(msg.Payload, &e))
		return s.record(msg.Context(), app, e)
	})

	return router.Run(ctx)
}

// A stock subscriber does not say whether a message is redelivered.
func TestOneMessageCrashesAWatermillApplication(t *testing.T) {
	t.Parallel()
	scenario{Broker: service.Watermill, PubSub: testkit.NewVirtualHost(t), Messages: 40, Poison: []int{20}}.run(t, 6)
}

// Here only redeliveries are marked.
func TestOneMessageCrashesAnApplicationOnSekaliAMQP(t *testing.T) {
	t.Parallel()
	scenario{Broker: service.Watermill, PubSub: testkit.NewVirtualHost(t), DropIn: true, Messages: 40, Poison: []int{20}}.run(t, 6)
}

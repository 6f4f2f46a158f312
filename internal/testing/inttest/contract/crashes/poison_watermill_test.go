//go:build long

package crashes

import (
	"context"
	"encoding/json"
	"testing"

	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func init() { addWatermillHandler = onAMQP }

func onAMQP(app *service.App, s scenario, fn func(context.Context, event) error) {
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
	router, err := app.NewRouter(message.RouterConfig{}, nil)
	check(err)
	router.AddConsumerHandler("record", s.Topic, subscriber, func(msg *message.Message) error {
		var e event
		check(json.Unmarshal(msg.Payload, &e))
		return fn(msg.Context(), e)
	})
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

package pubsub_test

import (
	"context"
	"log"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/pubsub"
)

func ExampleNew() {
	var (
		publisher     message.Publisher
		newSubscriber func(group string) (message.Subscriber, error) // of your Pub/Sub
	)

	b, err := pubsub.New(publisher, func(s pubsub.Subscription) (message.Subscriber, error) {
		return newSubscriber(s.Group)
	}, pubsub.Config{Name: "kafka", Service: "stock"})
	if err != nil {
		log.Fatal(err)
	}
	defer b.Close() // after the service
}

// counted adds queue depths to the adapter.
type counted struct {
	*pubsub.Broker

	lag func(ctx context.Context, groups ...string) (int, error) // asks your broker
}

// Count implements broker.Counter.
func (c counted) Count(ctx context.Context, queue string) (broker.Count, error) {
	name := pubsub.PrivateName(queue)
	waiting, err := c.lag(ctx, name, name+"-own")

	return broker.Count{Waiting: waiting}, err
}

func ExamplePrivateName() {
	var b *pubsub.Broker

	var withDepths broker.Broker = counted{Broker: b}
	_ = withDepths // for service.OpenOn
}

// Your test has these.
var (
	startServer func(t *testing.T) (address string, stop, start func())
	connect     func(t *testing.T, address, service string) broker.Broker // calls pubsub.New
)

// Check that your Pub/Sub loses nothing with its settings.
func Example_conformance() {
	var t *testing.T // of your test

	c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: time.Second}
	if c.Address == "" {
		c.Address, c.Stop, c.Start = startServer(t)
	}

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		return connect(t, c.Address, service)
	}, c)
}

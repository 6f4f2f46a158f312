package broker_test

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// logged prints each event that its broker publishes.
type logged struct{ broker.Broker }

func (l logged) Unwrap() broker.Broker { return l.Broker }

func (l logged) ToTopics() broker.Publisher { return loggedPublisher{l.Broker.ToTopics()} }

type loggedPublisher struct{ broker.Publisher }

func (p loggedPublisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	fmt.Println(len(msgs), "to", topic)
	return p.Publisher.PublishEach(ctx, topic, msgs...)
}

func ExampleWrapper() {
	transport, err := activemq.New("stomp://localhost:61613", activemq.Config{}) // it does not connect yet
	if err != nil {
		panic(err)
	}
	defer transport.Close()

	_, counts := broker.As[broker.Counter](logged{transport})
	fmt.Println("counts:", counts)
	// Output: counts: true
}

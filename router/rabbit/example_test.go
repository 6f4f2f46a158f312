package rabbit_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// A Watermill router on RabbitMQ. The queue "orders" must exist.
func Example() {
	conn, err := rabbit.NewConnection("amqp://guest:guest@localhost/", rabbit.ConnectionConfig{})
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 32})
	if err != nil {
		log.Fatal(err)
	}
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NewSlogLogger(nil))
	if err != nil {
		log.Fatal(err)
	}
	router.AddConsumerHandler("stock", "orders", sub, func(*message.Message) error {
		return nil // an error returns the message to the queue
	})
	if err := router.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

// A service that creates no queues can wait until they exist.
func ExampleConnection_FindQueue() {
	var ctx context.Context
	var conn *rabbit.Connection
	if err := conn.FindQueue(ctx, "payments"); errors.Is(err, rabbit.ErrNoQueue) {
		log.Print("create the queue first: ", err)
	}
}

// What a producer can do if a publish fails.
func ExamplePublisher_Publish() {
	var publisher *rabbit.Publisher
	msg := message.NewMessage(watermill.NewUUID(), []byte("lamp"))
	msg.Metadata.Set("event_id", "order-1")
	err := publisher.Publish("orders", msg)
	switch {
	case err == nil:
		// the broker has stored it
	case errors.Is(err, rabbit.ErrNotSent), errors.Is(err, rabbit.ErrUnknown):
		log.Print("publish it again, with the same event_id: ", err)
	case errors.Is(err, rabbit.ErrClosed):
		log.Print("the service has ended: ", err)
	case errors.Is(err, rabbit.ErrUnroutable), errors.Is(err, rabbit.ErrNoExchange):
		log.Print("create the queue first: ", err)
	case errors.Is(err, rabbit.ErrTooLarge), errors.Is(err, rabbit.ErrBadHeader):
		log.Print("the broker will never take this message: ", err)
	case errors.Is(err, rabbit.ErrRefused):
		log.Print("look at the queue, it may be full: ", err)
	}
	if failed, ok := errors.AsType[*rabbit.PublishError](err); ok { // one for each message that failed
		log.Printf("message %s for %s: %v", failed.MessageUUID, failed.Topic, failed.Err)
	}
}

// Classic queues in place of quorum queues.
func ExampleTopology() {
	_ = rabbit.Topology{QueueType: "classic"}
}

// Queues and exchanges with names of your own.
func ExampleTopics() {
	topics := rabbit.TopicExchange("events", "")
	topics.Queue = func(string) string { return "stock" }
	fmt.Println(topics.Exchange("order.placed"), topics.RoutingKey("order.placed"), topics.Queue("order.placed"))
	// Output: events order.placed stock
}

// A direct exchange that exists already. The queue gets the orders of one country.
func ExampleTopics_direct() {
	_ = rabbit.Topics{
		Exchange:     func(string) string { return "orders" },
		ExchangeKind: "direct",
		RoutingKey:   func(country string) string { return country },
		Queue:        func(country string) string { return "stock." + country },
		BindingKey:   func(country string) string { return country },
	}
}

// named keeps the name of an event in the property "type", as other programs expect it.
type named struct{ rabbit.DefaultMarshaler }

func (t named) Marshal(msg *message.Message) (amqp.Publishing, error) {
	p, err := t.DefaultMarshaler.Marshal(msg)
	p.Type = msg.Metadata.Get("name")
	return p, err
}

func (t named) Unmarshal(d amqp.Delivery) (*message.Message, error) {
	msg, err := t.DefaultMarshaler.Unmarshal(d)
	if err == nil {
		msg.Metadata.Set("name", d.Type)
	}
	return msg, err
}

// A format of your own.
func ExampleMarshaler() {
	_ = rabbit.SubscriberConfig{Marshaler: named{}}
	_ = rabbit.PublisherConfig{Marshaler: named{}}
}

// A spare instance gets messages only if all others are busy.
func ExampleNewSubscriber() {
	var conn *rabbit.Connection
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{
		Concurrency:      32,
		Prefetch:         32,              // takes no message that it cannot handle at once
		RequeueDelay:     time.Second,     // after an error of a handler
		StartTimeout:     5 * time.Minute, // the broker may start later
		ConsumeArguments: amqp.Table{"x-priority": -1},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer sub.Close()
}

// A line for the log when a service ends.
func ExampleSubscriber_Stats() {
	var sub *rabbit.Subscriber
	if err := sub.Close(); err != nil {
		log.Print(err)
	}
	s := sub.Stats()
	log.Printf("%d messages, %d acknowledged, %d returned to their queue", s.Delivered, s.Acked, s.Requeued)
	if copies := s.Late + s.Abandoned; copies > 0 {
		log.Printf("%d messages will come again, after %d reconnects", copies, s.Reopened)
	}
}

// How many messages wait?
func ExampleConnection_Depth() {
	var ctx context.Context
	var conn *rabbit.Connection
	depth, err := conn.Depth(ctx, "payments")
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("%s: %d messages wait, %d are tried again later, %d are dead letters", conn.Address(), depth.Waiting, depth.Retrying, depth.Dead)
}

// A service that logs in with a certificate, and reports when it is disconnected.
func ExampleNewConnection() {
	var certificates *tls.Config
	conn, err := rabbit.NewConnection("amqps://rabbit.example/", rabbit.ConnectionConfig{
		TLS: certificates, External: true, DialTimeout: 5 * time.Second,
		OnState: func(c rabbit.StateChange) {
			switch c.State {
			case rabbit.Disconnected, rabbit.Blocked: // Blocked: the broker has no memory or disk left
				log.Printf("%s: %s: %v", c.Direction, c.State, c.Err)
			case rabbit.Connected, rabbit.Stopped:
				log.Printf("%s: %s", c.Direction, c.State)
			}
		},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close()
}

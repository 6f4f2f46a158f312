//go:build long

package shop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
)

// The topics of the shop that runs on the README's middleware. Each is a fanout exchange, with a queue for each service.
const (
	Refunds  = "refunds"
	Reserved = "reserved"
	Invoiced = "invoiced"
	Poison   = "poison"
)

// Running is the line that a router prints when its handlers have subscribed.
const Running = "running."

// FanoutConfig configures the publisher and the subscriber of a service, whose queues are named TOPIC_SERVICE.
func FanoutConfig(url, service string) amqp.Config {
	return amqp.NewDurablePubSubConfig(url, amqp.GenerateQueueNameTopicNameWithSuffix(service))
}

// Wiring is what each release builds in its own way, by the lines of its README.
type Wiring struct {
	Router     *message.Router
	Once       message.HandlerMiddleware
	Subscriber message.Subscriber
	Publisher  message.Publisher
	Events     message.Publisher // Sekali's wrapper of Publisher
}

// RunShop runs three handlers: "stock" publishes its event, "invoice" returns its event, and "refund" has none.
func (s *Shop) RunShop(ctx context.Context, w Wiring) error {
	w.Router.AddConsumerHandler("stock", s.Orders, w.Subscriber, func(msg *message.Message) error {
		if err := errors.Join(s.bookMessage(msg), s.storedFault(msg)); err != nil {
			return err
		}
		return w.Events.Publish(Reserved, eventOf(msg))
	})
	w.Router.AddHandler("invoice", Reserved, w.Subscriber, Invoiced, w.Publisher, func(msg *message.Message) ([]*message.Message, error) {
		return []*message.Message{eventOf(msg)}, s.bookMessage(msg)
	})
	w.Router.AddConsumerHandler("refund", Refunds, w.Subscriber, s.bookMessage)

	return w.run(ctx)
}

// RunReader runs another service, which reads both events of RunShop. Its handlers are named after their topics.
func (s *Shop) RunReader(ctx context.Context, w Wiring) error {
	for _, topic := range []string{Reserved, Invoiced} {
		w.Router.AddConsumerHandler(topic, topic, w.Subscriber, s.bookMessage)
	}

	return w.run(ctx)
}

func (w Wiring) run(ctx context.Context) error {
	poison := Must(stock.PoisonQueue(w.Publisher, Poison))
	retry := stock.Retry{MaxRetries: 2, InitialInterval: 50 * time.Millisecond, Multiplier: 2}
	w.Router.AddMiddleware(poison, retry.Middleware, w.Once)

	go func() {
		<-w.Router.Running()
		fmt.Println(Running)
	}()

	return w.Router.Run(ctx)
}

// eventOf returns an event with a random UUID, so a reader recognises its copy only if that keeps the UUID.
func eventOf(cause *message.Message) *message.Message {
	return message.NewMessageWithContext(cause.Context(), watermill.NewUUID(), cause.Payload)
}

// bookMessage writes an effect that has the handler's name as its kind.
func (s *Shop) bookMessage(msg *message.Message) error {
	return s.book(msg.Context(), message.HandlerNameFromCtx(msg.Context()), string(msg.Payload))
}

// storedFault fails an order while the table of faults has it.
func (s *Shop) storedFault(msg *message.Message) error {
	var faults int
	err := s.DB.QueryRowContext(msg.Context(), "SELECT count(*) FROM faults WHERE subject = $1", string(msg.Payload)).Scan(&faults)
	if err != nil || faults == 0 {
		return err
	}

	return errors.New("unknown item")
}

//go:build long

package drill

import (
	"context"
	"encoding/json"
	"errors"
	"log"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// application is a service on stock watermill-amqp. Except on the topic stock, only lanes keep its messages in order.
type application struct {
	*program

	router    *message.Router
	publisher message.Publisher
	bus       message.Publisher
}

// stockTopic says how a Watermill application keeps the topic stock in order.
type stockTopic int

const (
	numbered stockTopic = iota // as in the ordinary services
	inLanes
	inLanesWithoutTimer // billing is not told that an order has expired
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

// orderKey is the context key under which the subscriber gives a message's order, as watermill-kafka gives its key.
type orderKey struct{}

func addOrderKey(msg *message.Message) {
	var e event
	if json.Unmarshal(msg.Payload, &e) == nil {
		msg.SetContext(context.WithValue(msg.Context(), orderKey{}, e.group()))
	}
}

func (p *program) watermillConfig(c service.Config) service.Config {
	c.AllowLoss = service.LossUnrouted | service.LossOfOrder
	c.Lane = func(msg *message.Message) string {
		key, _ := msg.Context().Value(orderKey{}).(string)
		return key
	}
	if p.Service == "billing" {
		c.Handlers = map[string]service.HandlerConfig{"charge": {Call: new(p.chargeConfig())}}
		if p.Stock == numbered {
			c.Handlers["book"] = service.HandlerConfig{Options: service.Options{Order: &order.Config{}}}
			c.Handlers["request"] = c.Handlers["book"]
		}
	}

	return c
}

func (p *program) amqpConfig(handler string) wmamqp.Config {
	c := wmamqp.NewDurablePubSubConfig(p.Broker, wmamqp.GenerateQueueNameTopicNameWithSuffix(handler))
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)
	c.Publish.ConfirmDelivery = true

	return c
}

func (p *program) addWatermillHandlers() {
	a := application{program: p, publisher: must(wmamqp.NewPublisher(p.amqpConfig(""), nil))}
	a.bus = p.app.Publisher("events", a.publisher)
	if p.Service == "orders" {
		p.acceptOrders(func(ctx context.Context, e event) error {
			msg := must(orderEvents.Message(ctx, e)) // with a number, for an ordinary consumer
			msg.SetContext(ctx)
			return a.bus.Publish(orderEvents.Name, msg)
		})
		return
	}

	a.router = must(p.app.NewRouter(message.RouterConfig{}, nil))
	a.router.AddSubscriberDecorators(message.MessageTransformSubscriberDecorator(addOrderKey))
	if p.Service == "stock" {
		a.consume("reserve", orderEvents.Name, p.reserve(a.tell))
		a.consume("confirm", confirmed.Name, p.confirm)
		a.consume("expire", timeouts.Name, func(ctx context.Context, e event) error {
			if p.Stock == inLanesWithoutTimer {
				return p.effect(ctx, e)
			}
			return errors.Join(p.effect(ctx, e), a.tell(ctx, e))
		})
		return
	}

	a.consume("book", "stock", p.effect)
	a.consume("request", "stock", func(ctx context.Context, e event) error {
		if e.What != "picked" {
			return nil
		}
		return p.requestCharge(ctx, e)
	})
	a.consume("settle", charged.Name, p.settleCharge)
	a.consume("remind", reminders.Name, p.effect)
	a.router.AddHandler("charge", charges.Name, a.subscriber("charge"), charged.Name, a.publisher,
		func(msg *message.Message) ([]*message.Message, error) {
			answer, err := p.charge(msg.Context(), eventOf(msg))
			return []*message.Message{messageOf(msg.Context(), answer)}, err
		})
}

func (a application) subscriber(handler string) message.Subscriber {
	return must(wmamqp.NewSubscriber(a.amqpConfig(handler), nil))
}

func (a application) consume(name, topic string, fn handler) {
	a.router.AddConsumerHandler(name, topic, a.subscriber(name), func(msg *message.Message) error {
		return fn(msg.Context(), eventOf(msg))
	})
}

func (a application) tell(ctx context.Context, e event) error {
	msg := messageOf(ctx, e)
	msg.Metadata.Set("amqp-type", e.What)
	if a.Stock == numbered {
		msg = must(stockEvents(e.What).Message(ctx, e))
		msg.SetContext(ctx)
	}

	return a.bus.Publish("stock", msg)
}

func eventOf(msg *message.Message) event {
	var e event
	return *must(&e, json.Unmarshal(msg.Payload, &e))
}

func messageOf(ctx context.Context, e event) *message.Message {
	return message.NewMessageWithContext(ctx, watermill.NewUUID(), must(json.Marshal(e)))
}

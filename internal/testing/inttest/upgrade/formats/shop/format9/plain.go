package format9

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
)

// The topics of Plain. Each has a queue of its name.
const (
	// Purchases is what the handler reads.
	Purchases = "purchases"
	// Shipments gets the event that the handler returns.
	Shipments = "shipments"
	// Invoices gets the event that the handler gives to the publisher "events".
	Invoices = "invoices"
)

// PlainColumns defines the columns of Plain's table "applied". A row has a purchase, and the UUIDs that its run gave its events.
const PlainColumns = "id VARCHAR(50), shipment VARCHAR(50), invoice VARCHAR(50)"

// Silent is the purchase that causes no event.
const Silent = "silent"

// Once is the part of Sekali that a plain router uses.
type Once interface {
	Middleware(handler message.HandlerFunc) message.HandlerFunc
	DB() *sql.DB
	Publisher(name string, p message.Publisher) message.Publisher
}

// Plain is a router on watermill-amqp, with the handler "stock".
type Plain struct {
	URL  string
	Once Once
	// BeforePublish runs between the commit and each publish, which its error prevents. It may be nil.
	BeforePublish func(topic string) error
}

// DeclarePlainQueues creates the queues of Plain.
func DeclarePlainQueues(t testing.TB, s *shop.Shop) {
	t.Helper()
	for _, queue := range []string{Purchases, Shipments, Invoices} {
		declareQueue(t, s, queue)
	}
}

// Purchase returns a message as watermill-amqp sends it. Only the purchase "by-uuid" has no event ID.
func Purchase(id string) client.Publishing {
	headers := client.Table{amqp.DefaultMessageUUIDHeaderKey: "uuid of " + id, "tenant": "north ☕"}
	if id != "by-uuid" {
		headers["event_id"] = id
	}

	return client.Publishing{Headers: headers, Body: []byte(id)}
}

// AddTo adds the middleware and the handler to a router.
func (p Plain) AddTo(router *message.Router, subscriber message.Subscriber, publisher message.Publisher) {
	router.AddMiddleware(p.Once.Middleware)
	router.AddHandler("stock", Purchases, subscriber, Shipments, publisher, p.handler(p.Once.Publisher("events", publisher)))
}

// Run runs the router of the release until stop is called.
func (p Plain) Run(t testing.TB) (stop func()) {
	t.Helper()
	config := amqp.NewDurableQueueConfig(p.URL)
	config.Publish.ConfirmDelivery = true
	subscriber, err := amqp.NewSubscriber(config, watermill.NopLogger{})
	shop.Must(t, err)
	toBroker, err := amqp.NewPublisher(config, watermill.NopLogger{})
	shop.Must(t, err)

	router, err := message.NewRouter(message.RouterConfig{}, nil)
	shop.Must(t, err)
	p.AddTo(router, subscriber, interceptedPublisher{Publisher: toBroker, before: p.BeforePublish})

	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- router.Run(ctx) }()

	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		subscriber.Close()
		toBroker.Close()
	})
	t.Cleanup(stop)

	return stop
}

// handler gives its events random UUIDs, so only the stored events can be sent again with the same ones.
func (p Plain) handler(events message.Publisher) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		id := string(msg.Payload)
		shipment := message.NewMessage(watermill.NewUUID(), msg.Payload)
		maps.Copy(shipment.Metadata, msg.Metadata) // the middleware must leave out the copied event ID
		invoice := message.NewMessageWithContext(msg.Context(), watermill.NewUUID(), shop.Event(id).Payload)
		invoice.Metadata = shop.Event(id).Metadata

		insert := fmt.Sprintf("INSERT INTO applied VALUES ('%s', '%s', '%s')", id, shipment.UUID, invoice.UUID)
		if _, err := p.Once.DB().ExecContext(msg.Context(), insert); err != nil {
			return nil, err
		}
		if id == Silent {
			return nil, nil
		}

		return []*message.Message{shipment}, events.Publish(Invoices, invoice)
	}
}

// interceptedPublisher calls Plain.BeforePublish.
type interceptedPublisher struct {
	message.Publisher

	before func(topic string) error
}

func (p interceptedPublisher) Publish(topic string, msgs ...*message.Message) error {
	if p.before != nil {
		if err := p.before(topic); err != nil {
			return err
		}
	}

	return p.Publisher.Publish(topic, msgs...)
}

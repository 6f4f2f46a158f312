package formats

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// runAttached runs the plain router with Attach, on the subscriber and publisher that newPubSub returns.
func runAttached(t *testing.T, s *shop.Shop, newPubSub amqpPubSub) (stop func()) {
	router := message.NewDefaultRouter(nil)
	config := service.Config{
		Name: "shop", Migrate: true, Lane: service.NoLane,
		Logger: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
	}
	config.Router.StartTimeout = shop.StartTimeout

	broker := amqp.NewDurableQueueConfig(s.URL)
	broker.Publish.ConfirmDelivery = true
	subscriber, publisher := newPubSub(t, broker, &config)
	t.Cleanup(func() { shop.Must(t, errors.Join(subscriber.Close(), publisher.Close())) })

	once, err := middleware.Attach(t.Context(), router, s.ForService(), config)
	shop.Must(t, err)
	t.Cleanup(func() { shop.Must(t, once.Close()) })
	format9.Plain{Once: once}.AddTo(router, subscriber, publisher)

	return testkit.Run(t, router.Run, router.Running())
}

// amqpPubSub connects to RabbitMQ, and adds the settings that the start asks for.
type amqpPubSub func(t *testing.T, broker amqp.Config, c *service.Config) (message.Subscriber, message.Publisher)

func onWatermillAMQP(t *testing.T, broker amqp.Config, c *service.Config) (message.Subscriber, message.Publisher) {
	c.AllowLoss = service.LossUnrouted
	broker.Marshaler = rabbit.TextHeaders(broker.Marshaler)

	subscriber, err := amqp.NewSubscriber(broker, watermill.NopLogger{})
	shop.Must(t, err)
	publisher, err := amqp.NewPublisher(broker, watermill.NopLogger{})
	shop.Must(t, err)

	return subscriber, publisher
}

func onSekaliAMQP(t *testing.T, broker amqp.Config, _ *service.Config) (message.Subscriber, message.Publisher) {
	subscriber, err := sekaliamqp.NewSubscriber(broker, watermill.NopLogger{})
	shop.Must(t, err)
	publisher, err := sekaliamqp.NewPublisher(broker, watermill.NopLogger{})
	shop.Must(t, err)

	return subscriber, publisher
}

// newPurchase is the only purchase that the release has not processed.
const newPurchase = "last"

func TestDuplicatesMoveTheStoredEventsOfFormat9ToTheOutbox(t *testing.T) {
	t.Parallel()
	for name, pubSub := range map[string]amqpPubSub{"watermill-amqp": onWatermillAMQP, "sekaliamqp": onSekaliAMQP} {
		t.Run(name, func(t *testing.T) {
			afterMigrate(t, plain9, func(t *testing.T, r recording, s *shop.Shop) { continuePlain(t, r, s, pubSub) })
		})
	}
}

// The broker redelivers the purchases whose events were not all sent: "failed" and "died" have sent none, and "half-sent"
// has sent only its invoice. The other purchases arrive as copies. The second copy of "sent" finds no stored events.
func continuePlain(t *testing.T, r recording, s *shop.Shop, pubSub amqpPubSub) {
	r.compareView(t, s.InboxView())
	format9.DeclarePlainQueues(t, s)
	recorded := r.queues(t)

	for _, p := range recorded[format9.Purchases] {
		s.Publish(format9.Purchases, p)
	}
	for _, id := range []string{"sent", "by-uuid", format9.Silent, "sent", newPurchase} {
		s.Publish(format9.Purchases, format9.Purchase(id))
	}
	withEvents := []string{"failed", "half-sent", "died", "sent", "by-uuid", newPurchase}
	stop := runAttached(t, s, pubSub)
	s.AwaitRows(1, "SELECT id FROM applied WHERE id = '"+newPurchase+"'")
	s.AwaitRows(0, "SELECT topic FROM sekali_outbox")
	stop()

	want(t, "effects", sorted(s.Column(t, "SELECT id FROM applied")), sorted(withEvents, []string{format9.Silent}))
	want(t, "rows with stored events", len(s.Column(t, "SELECT consumer FROM sekali_responses")), 0)
	shipments := s.Take(format9.Shipments)
	invoices := s.Take(format9.Invoices)
	checkEventsOfPurchases(t, s, withEvents, shipments, invoices)
	checkSentAgainUnchanged(t, recorded[format9.Shipments], shipments)
	checkSentAgainUnchanged(t, recorded[format9.Invoices], invoices)
}

// checkEventsOfPurchases wants both events of each purchase, in order, as the handler made them in its only run. A stored
// event must gain no header: with an event_id, a reader that has processed it under its UUID would process it again.
func checkEventsOfPurchases(t *testing.T, s *shop.Shop, purchases []string, shipments, invoices []client.Publishing) {
	if len(shipments) != len(purchases) || len(invoices) != len(purchases) {
		t.Fatalf("got %d shipments and %d invoices; want %d of each", len(shipments), len(invoices), len(purchases))
	}

	for i, id := range purchases {
		uuidOf := func(event string) string { return s.Column(t, "SELECT "+event+" FROM applied WHERE id = '"+id+"'")[0] }
		checkHeaders := func(event string, got, headers client.Table) {
			headers[amqp.DefaultMessageUUIDHeaderKey] = uuidOf(event)
			if id == newPurchase {
				addHeadersOfOutbox(t, headers, got)
			}
			want(t, "headers of the "+event+" of "+id, got, headers)
		}

		want(t, "body of the shipment of "+id, string(shipments[i].Body), id)
		checkHeaders("shipment", shipments[i].Headers, client.Table{"tenant": "north ☕"})

		invoice := shop.Event(id)
		headers := client.Table{}
		for name, value := range invoice.Metadata {
			headers[name] = value
		}
		want(t, "body of the invoice of "+id, invoices[i].Body, []byte(invoice.Payload))
		checkHeaders("invoice", invoices[i].Headers, headers)
	}
}

// addHeadersOfOutbox adds the headers that a new event gets, unless its handler has set them.
func addHeadersOfOutbox(t *testing.T, wanted, got client.Table) {
	if got["event_id"] == newPurchase {
		t.Error("an event has the ID of its purchase")
	}
	for _, name := range []string{"event_id", "correlation_id", "sekali_cause_consumer", "sekali_cause_key"} {
		if _, isSet := wanted[name]; !isSet {
			wanted[name] = got[name]
		}
	}

	if got["sekali_inherited_id"] == newPurchase { // the shipment has copied the metadata of its purchase
		wanted["sekali_inherited_id"] = newPurchase
		wanted["sekali_id_topics"] = got["sekali_id_topics"]
	}
}

// checkSentAgainUnchanged wants each event that the broker got from the release to come again, so that its consumers
// recognise it as a duplicate.
func checkSentAgainUnchanged(t *testing.T, recorded, sent []client.Publishing) {
	if len(recorded) == 0 {
		t.Fatal("the recording has no sent events")
	}

	byUUID := map[any]client.Publishing{}
	for _, p := range sent {
		byUUID[p.Headers[amqp.DefaultMessageUUIDHeaderKey]] = p
	}
	for _, p := range recorded {
		again := byUUID[p.Headers[amqp.DefaultMessageUUIDHeaderKey]]
		want(t, "event that is sent again", shop.FieldsOf(again), shop.FieldsOf(p))
	}
}

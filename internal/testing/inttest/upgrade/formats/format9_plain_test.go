package formats

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/middleware"
)

// runPlain runs the checkout's form of the plain router.
func runPlain(t *testing.T, s *shop.Shop) (stop func()) {
	once, err := middleware.NewIdempotent(s.Inbox, middleware.Config{})
	shop.Must(t, err)

	return format9.Plain{URL: s.URL, Once: once}.Run(t)
}

// The broker redelivers the purchases whose events were not all sent: "failed" and "died" have sent none, and "half-sent"
// has sent only its invoice. The other purchases arrive as copies.
func TestDuplicatesSendTheStoredEventsOfFormat9(t *testing.T) {
	afterMigrate(t, plain9, func(t *testing.T, r recording, s *shop.Shop) {
		r.compareView(t, s.InboxView())
		format9.DeclarePlainQueues(t, s)
		recorded := r.queues(t)

		for _, p := range recorded[format9.Purchases] {
			s.Publish(format9.Purchases, p)
		}
		for _, id := range []string{"sent", "by-uuid", format9.Silent, "last"} {
			s.Publish(format9.Purchases, format9.Purchase(id))
		}
		withEvents := []string{"failed", "half-sent", "died", "sent", "by-uuid", "last"}
		stop := runPlain(t, s)
		shop.Await(t, "the shipments", func() bool { return s.Depth(format9.Shipments) >= len(withEvents) })
		stop()

		want(t, "effects", sorted(s.Column(t, "SELECT id FROM applied")), sorted(withEvents, []string{format9.Silent}))
		shipments := s.Take(format9.Shipments)
		invoices := s.Take(format9.Invoices)
		checkEventsOfPurchases(t, s, withEvents, shipments, invoices)
		checkSentAgainUnchanged(t, recorded[format9.Shipments], shipments)
		checkSentAgainUnchanged(t, recorded[format9.Invoices], invoices)
	})
}

// checkEventsOfPurchases wants both events of each purchase, in order, as the handler made them in its only run.
func checkEventsOfPurchases(t *testing.T, s *shop.Shop, purchases []string, shipments, invoices []client.Publishing) {
	if len(shipments) != len(purchases) || len(invoices) != len(purchases) {
		t.Fatalf("got %d shipments and %d invoices; want %d of each", len(shipments), len(invoices), len(purchases))
	}

	for i, id := range purchases {
		uuidOf := func(event string) string { return s.Column(t, "SELECT "+event+" FROM applied WHERE id = '"+id+"'")[0] }

		want(t, "body of the shipment of "+id, string(shipments[i].Body), id)
		want(t, "headers of the shipment of "+id, shipments[i].Headers,
			client.Table{amqp.DefaultMessageUUIDHeaderKey: uuidOf("shipment"), "tenant": "north ☕"})

		invoice := shop.Event(id)
		headers := client.Table{amqp.DefaultMessageUUIDHeaderKey: uuidOf("invoice")}
		for name, value := range invoice.Metadata {
			headers[name] = value
		}
		want(t, "body of the invoice of "+id, invoices[i].Body, []byte(invoice.Payload))
		want(t, "headers of the invoice of "+id, invoices[i].Headers, headers)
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

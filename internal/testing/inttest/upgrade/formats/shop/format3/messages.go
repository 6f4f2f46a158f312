package format3

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// OddGroup is stored as a hash.
const OddGroup = "Kopi ☕ %20\x01"

// Plain returns a message that has its name as key.
func Plain(name string) amqp.Publishing {
	return amqp.Publishing{
		Headers: amqp.Table{"event_id": name, "correlation_id": "visit of " + name}, Type: "paid",
		Body: []byte(`{"name":"` + name + `","price":1.50}`),
	}
}

// Reencoded is Plain from a producer with another JSON library.
func Reencoded(name string) amqp.Publishing {
	p := Plain(name)
	p.Body = []byte(`{ "price": 1.5, "name": "` + name + `" }`)
	return p
}

// Aliased returns a message whose key was its message ID until format 2.
func Aliased() amqp.Publishing {
	return amqp.Publishing{MessageId: "former key", Headers: amqp.Table{"Event_ID": "aliased"}, Body: []byte(`{"name":"aliased"}`)}
}

// CloudEvent returns an event that shares its alias with those of other sources.
func CloudEvent(source string) amqp.Publishing {
	return amqp.Publishing{
		MessageId: "17", Headers: amqp.Table{"specversion": "1.0", "source": source, "id": "17"}, Body: []byte(`{"name":"cloud"}`),
	}
}

// Numbered returns a message that its producer has numbered. Those of the group "typed" have every type of header.
func Numbered(group string, version int) amqp.Publishing {
	p := amqp.Publishing{Headers: amqp.Table{}}
	if group == "typed" {
		p = shop.Order("typed")
	}

	p.Body, _ = json.Marshal(Event{group, version}) //nolint:errchkjson // a string and a number
	p.Headers["event_id"] = fmt.Sprint(group, "/", version)
	p.Headers["sekali_group"], p.Headers["sekali_number"] = group, strconv.Itoa(version)
	return p
}

// SendNumbered publishes these versions of a group to Changes.
func (s *Service) SendNumbered(group string, versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		s.Publish(Changes.Name, Numbered(group, version))
	}
}

// SendImports publishes these versions of the group "imported", without any header.
func (s *Service) SendImports(versions ...int) {
	s.t.Helper()
	for _, version := range versions {
		s.Publish(Imports.Name, amqp.Publishing{Body: Numbered("imported", version).Body})
	}
}

// Count writes a version of the group "counted" to the outbox, which numbers it.
func (s *Service) Count(version int) {
	s.t.Helper()
	shop.Must(s.t, s.App.InTx(s.t.Context(), func(ctx context.Context) error {
		return Changes.Publish(ctx, s.App, Event{"counted", version})
	}))
}

// CountInStream writes an event that a stream numbers, not its topic.
func (s *Service) CountInStream(version int) {
	s.t.Helper()
	msg, err := Events.Message(s.t.Context(), Event{"streamed", version})
	shop.Must(s.t, err)
	msg.Metadata.Set("sekali_group", "streamed ☕")
	msg.Metadata.Set("sekali_stream", "all events")

	format2.Write(s.t, s.Shop, s.App.Outbox(), func(tx *outbox.Tx) error { return tx.Publish(Events.Name, msg) })
}

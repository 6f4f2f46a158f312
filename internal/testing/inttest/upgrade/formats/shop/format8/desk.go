package format8

import (
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// The topics of Desk. Each has a queue of its name, if it has a reader.
const (
	// Tickets is what Desk reads. Each ticket causes an event in the topic that its header "to" names.
	Tickets = "tickets"
	// Unread has had no reader before the recording.
	Unread = "unread"
	// Audits has lost its reader before the recording.
	Audits = "audits"
)

// Desk is one instance of the Watermill application.
type Desk struct {
	instance

	// Repaired lets the marshaler read the ticket "unreadable".
	Repaired bool
}

// OpenDesk starts on the tables as they are. Its relay sets an event aside as soon as no queue takes it.
func OpenDesk(t testing.TB, base *shop.Shop) *Desk {
	t.Helper()
	s := &Desk{instance: open(t, base, service.Watermill, service.Config{
		Lane: service.NoLane, Outbox: outbox.Config{UnroutableWait: -1},
	})}
	s.DeclareQueue(Tickets)

	config := amqp.NewDurableQueueConfig(base.URL)
	config.Marshaler = ticketMarshaler{desk: s}
	publisher, err := sekaliamqp.NewPublisher(config, nil)
	shop.Must(t, err)
	t.Cleanup(func() { publisher.Close() })
	subscriber, err := sekaliamqp.NewSubscriber(config, nil)
	shop.Must(t, err)
	t.Cleanup(func() { subscriber.Close() })

	r, err := s.App.NewRouter(message.RouterConfig{}, nil)
	shop.Must(t, err)
	outgoing := s.App.Publisher("events", publisher)
	r.AddConsumerHandler("desk", Tickets, subscriber, func(msg *message.Message) error {
		event := message.NewMessageWithContext(msg.Context(), "event of "+msg.UUID, msg.Payload)
		if err := outgoing.Publish(msg.Metadata["to"], event); err != nil {
			return err
		}
		return s.addEffect(msg.Context(), msg.UUID, msg.UUID)
	})

	return s
}

// ticketMarshaler needs a typed header, so a stored delivery must have kept its types.
type ticketMarshaler struct {
	amqp.DefaultMarshaler

	desk *Desk
}

func (m ticketMarshaler) Unmarshal(d client.Delivery) (*message.Message, error) {
	if d.Headers["version"] != int16(2) {
		return nil, errors.New("the delivery has changed")
	}
	if d.MessageId == "unreadable" && !m.desk.Repaired {
		return nil, errors.New("unknown version")
	}

	msg := message.NewMessage(d.MessageId, d.Body)
	msg.Metadata["to"], _ = d.Headers["to"].(string)

	return msg, nil
}

// SendTicket publishes a ticket whose body is its ID.
func (s *Desk) SendTicket(id, to string) {
	s.t.Helper()
	s.Publish(Tickets, client.Publishing{MessageId: id, Headers: client.Table{"version": int16(2), "to": to}, Body: []byte(id)})
}

// RedriveAll sends the waiting dead letters to their queue in the table.
func (s *Desk) RedriveAll() {
	s.t.Helper()
	queues := private.Of(s.App).Broker.ToQueues()
	all := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "desk"}, Note: shop.Note}
	_, err := s.Letters.Redrive(s.t.Context(), queues, all)
	shop.Must(s.t, err)
}

// View adds the events that were set aside.
func (s *Desk) View() shop.View {
	s.t.Helper()
	v := s.Shop.View()

	aside, err := s.App.Outbox().Aside(s.t.Context(), 0, 100)
	shop.Must(s.t, err)
	shop.Add(v, "aside", aside)

	return v
}

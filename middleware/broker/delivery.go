package broker

import (
	"context"
	"maps"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// Delivery says how a message arrived.
type Delivery struct {
	// Broker is the Name of the Broker.
	Broker string
	// Queue that the message was consumed from. Required.
	Queue string
	// Route is the topic or routing key to which the message was first published. Empty if that is not known.
	Route string
	// Headers with the types that they have on the wire, for key rules. They must not be changed. Retries and dead
	// letters are made of the metadata, so it must have them as text. Nil if the broker has only text.
	Headers map[string]any
	// Redelivered reports that the broker may have delivered this copy before.
	Redelivered bool
	// Lane is the group whose order the broker keeps, such as JMSXGroupID or Kafka's record key. The subscriber must
	// deliver a lane's messages in order, each after the ack of the one before. Empty if the message has no group.
	Lane string
	// Received is when this process got the message from the broker. It lets the messages of one fetch share a lookup
	// of their lanes. Zero if that is not known.
	Received time.Time
	// Stopping ends when the subscriber stops, or can no longer settle the message. A running handler may finish,
	// but nothing waits with the message any longer. Required.
	Stopping context.Context
}

// The metadata in which a retry or redrive names its queue and its first route.
const (
	firstQueue = "sekali-queue"
	firstRoute = "sekali-routing-key"
)

// SetDelivery adds d to the context of msg. A transport calls it last, before it delivers the message. A retry or
// redrive gets its first UUID and its first Route back.
func SetDelivery(msg *message.Message, d Delivery) {
	if _, marked := msg.Metadata[copyid.Header]; marked {
		arrived := msg.UUID
		copyid.Restore(msg)

		d.Headers = maps.Clone(d.Headers) // key rules then read what Restore has left in the metadata
		maps.DeleteFunc(d.Headers, func(name string, value any) bool {
			return name == copyid.Header || name == copyid.GivenKey || value == arrived
		})
	}
	if msg.Metadata[firstQueue] == d.Queue {
		d.Route = msg.Metadata[firstRoute]
	}

	in := inbound.Delivery{UUID: msg.UUID, Metadata: msg.Metadata}
	msg.SetContext(inbound.WithArrival(msg.Context(), in, inbound.Arrival(d)))
}

// DeliveryOf returns the Delivery in the context of a message or a handler. ok is false if its subscriber sets none.
func DeliveryOf(ctx context.Context) (d Delivery, ok bool) {
	in := inbound.From(ctx)
	return Delivery(in.Arrived()), in.Arrival != nil
}

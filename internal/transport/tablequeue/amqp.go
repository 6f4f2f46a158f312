package tablequeue

// A message from RabbitMQ is stored as the queue would deliver its copy: with typed headers and all properties, and with
// its first route in Sekali's headers. So its key rule, its handler and the collector cannot tell where it has waited.

import (
	"maps"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// copyFor returns the row of a retry, dead letter, redrive or replay, without its Lane.
func (b *Broker) copyFor(queue string, msg *message.Message) (queued.Row, error) {
	if b.wireForm == nil {
		if b.Capabilities().LaneMetadata == wire.HeaderLane && msg.Metadata[wire.HeaderLane] == "" && isDead(msg) {
			msg = msg.CopyWithContext()
			noteLaneOfLetter(msg)
		}
		return queued.Row{Message: b.withFirstRoute(queue, msg)}, nil
	}

	if _, typed := inbound.AMQPOf(msg.Context()); !typed {
		var err error
		if msg, err = b.wireForm.InWireForm(queue, msg); err != nil {
			return queued.Row{}, err
		}
	}
	received, _ := inbound.AMQPOf(msg.Context())

	return typedRow(queue, msg.CopyWithContext(), received), nil
}

// withFirstRoute completes a replayed message, which goes to the table without passing the transport.
func (b *Broker) withFirstRoute(queue string, msg *message.Message) *message.Message {
	if msg.Metadata[wire.HeaderReplay] == "" || msg.Metadata[wire.MetadataRoutingKey] != "" {
		return msg
	}
	router, ok := broker.As[port.ReplayRouter](b.Broker)
	if !ok {
		return msg
	}

	routed := router.WithFirstRoute(queue, msg.Copy())
	routed.SetContext(msg.Context())

	return routed
}

// typedRow changes the metadata of msg, and returns its row.
func typedRow(queue string, msg *message.Message, received *inbound.AMQP) queued.Row {
	d := &inbound.AMQP{Queue: queue, RoutingKey: queue, Properties: received.Properties, Body: msg.Payload}
	_, d.Headers = letter.Outgoing(received, msg.Metadata)
	maps.Copy(msg.Metadata, letter.Texts(d))
	delete(msg.Metadata, wire.HeaderNotBefore) // the row has its due time, which an operator can change

	if exchange := msg.Metadata[wire.HeaderExchange]; exchange != "" {
		msg.Metadata[wire.MetadataExchange] = exchange
	}
	if key := msg.Metadata[wire.HeaderRoutingKey]; key != "" {
		msg.Metadata[wire.MetadataRoutingKey] = key
	}

	noteLaneOfLetter(msg)

	return queued.Row{Message: msg, AMQP: new(letter.WithOwnHeaders(d, msg.Metadata))}
}

// noteLaneOfLetter gives a dead letter a header with its lane. A live message has none, because a fingerprint may cover
// all metadata.
func noteLaneOfLetter(msg *message.Message) {
	if on, _ := broker.DeliveryOf(msg.Context()); on.Lane != "" && isDead(msg) {
		msg.Metadata[wire.HeaderLane] = queued.Row{Message: msg, Lane: on.Lane}.LiveLane()
	}
}

func isDead(msg *message.Message) bool { return msg.Metadata[wire.HeaderReason] != "" }

// deliveryOf returns the AMQP delivery with which a row runs, or nil.
func (u *queue) deliveryOf(row queued.Row, redelivered bool) *inbound.AMQP {
	if !u.typed || row.AMQP == nil {
		return nil
	}

	d := *row.AMQP
	d.Stored = true
	d.Redelivered = redelivered

	return &d
}

// belongsInBroker reports whether a message is for a queue of RabbitMQ that this process does not read. Its consumer may
// not read the table, but every consumer reads its queue.
func (u *queue) belongsInBroker(msg *message.Message) bool {
	return u.typed && !u.isRead.Load() && !isDead(msg) && !strings.HasSuffix(u.name, wire.Unstorable)
}

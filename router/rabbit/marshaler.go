package rabbit

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// UUIDHeader is the header in which Watermill's AMQP packages send the UUID of a message.
const UUIDHeader = "_watermill_message_uuid"

// Metadata names of AMQP properties. [DefaultMarshaler] lists all of them.
const (
	MetadataType       = "amqp-type"
	MetadataExpiration = "amqp-expiration"
	MetadataRoutingKey = "amqp-routing-key"
)

// Marshaler converts Watermill messages to AMQP messages and back. It is the Marshaler of
// watermill-amqp v3, so each library accepts those of the other.
type Marshaler interface {
	// Marshal makes the AMQP message that is published.
	Marshal(msg *message.Message) (amqp.Publishing, error)
	// Unmarshal makes the message that handlers get.
	Unmarshal(d amqp.Delivery) (*message.Message, error)
}

// DefaultMarshaler reads the messages of any producer. The zero value is ready.
//
// Received headers become metadata: text unchanged, byte arrays as the same bytes, integers
// in decimal, floats in their shortest form, true and false, times in RFC 3339 and UTC.
// Nil, arrays and tables have no text form and are left out.
//
// The properties become the metadata below. Marshal makes properties of those marked "sent". The others are only read: a
// copy of a message must not take over its time, its user or its expiration.
//
//	amqp-content-type, amqp-content-encoding   sent
//	amqp-correlation-id, amqp-reply-to         sent
//	amqp-type, amqp-app-id                     sent
//	amqp-priority                              sent, decimal
//	amqp-message-id                            sent if the message has no UUID
//	amqp-timestamp                             RFC 3339, UTC
//	amqp-expiration                            milliseconds; an outbox sends one that the sender chose
//	amqp-user-id                               as the broker has verified it
//	amqp-delivery-mode                         1 transient, 2 persistent
//	amqp-exchange                              of the first delivery; absent for the default exchange
//	amqp-routing-key                           of the first delivery
//
// Sent metadata become headers. Left out are those names, headers that belong to one
// delivery (such as x-death), and names that begin with "sekali-".
//
// DefaultMarshaler needs no [TextHeaders]. Unlike watermill-amqp's marshalers, it also reads the AMQP message ID, which
// then precedes the UUID as the idempotency key. So do not switch to or from it once you have claims.
//
// # Retries and dead letters
//
// A retry or redrive keeps the properties of the first delivery. But it is persistent, never expires, and has its user ID
// in the unverified header sekali-user-id. It comes through the default exchange, and Sekali's subscribers restore the
// first exchange and routing key from headers. A consumer without Sekali sees an empty exchange.
//
// A dead letter is the original message, without x-death and CC, plus the headers below. Any tool can move it back to its
// queue: its attempts then start again, and it is still deduplicated.
//
//	sekali-reason                                            why it was given up; retries have sekali-last-error
//	sekali-first-error                                       why its first attempt failed, if that was another error
//	sekali-queue, sekali-exchange, sekali-routing-key        where it came from
//	sekali-consumer, sekali-letter-key, sekali-fingerprint   its consumer, its key, and what identifies its content
//	sekali-attempt, sekali-first-failure                     how often it has failed, and since when
//	sekali-claimed-at                                        when the last attempt had the claim
//	sekali-died-at, sekali-history                           when it was given up, and its earlier queues
//	sekali-dropped                                           headers that did not fit into the frame
//	sekali-altered                                           what was changed in headers that the client cannot read
//
// # Replies
//
// In a service, a message to the request's amqp-reply-to is a reply. Its amqp-correlation-id is the request's correlation
// ID, or else the request's message ID, unless you set one. The address is read as the first of these that exists: a queue,
// Spring's "exchange/routingKey", or a topic. If the requester has left, a reply to a server-named queue or to direct
// reply-to is dropped, and any other reply is unroutable.
//
// The answer of a call is a reply if its topic is the reply address. To reach another address, publish in the handler. An
// answer from Find or from an operator does not go there.
type DefaultMarshaler struct{}

var _ Marshaler = DefaultMarshaler{}

// Unmarshal never returns an error. The UUID is the header _watermill_message_uuid,
// otherwise the message-id. It may be empty: an invented one would be another idempotency
// key for each delivery.
func (DefaultMarshaler) Unmarshal(d amqp.Delivery) (*message.Message, error) {
	msg := message.NewMessage(d.MessageId, d.Body)
	for name, v := range d.Headers {
		if dec, ok := v.(amqp.Decimal); ok {
			v = inbound.Decimal{Scale: dec.Scale, Value: dec.Value}
		}
		text, ok := letter.Text(v)
		switch {
		case !ok, name == wire.MetadataExchange, name == MetadataRoutingKey:
		case name != UUIDHeader:
			msg.Metadata[name] = text
		case text != "":
			if _, ok := v.(string); ok {
				msg.UUID = text
			}
		}
	}
	for _, p := range properties(&d) {
		if p[1] != "" {
			msg.Metadata[p[0]] = p[1]
		}
	}
	return msg, nil
}

// keepAlteredNote gives a message the header wire.HeaderAltered of its delivery, which an application's marshaler may leave out.
func keepAlteredNote(msg *message.Message, d *amqp.Delivery) {
	note, altered := d.Headers[wire.HeaderAltered].(string)
	if !altered {
		return
	}

	if msg.Metadata == nil {
		msg.Metadata = message.Metadata{}
	}
	msg.Metadata[wire.HeaderAltered] = note
}

// properties returns the metadata name and the text of each property.
func properties(d *amqp.Delivery) [14][2]string {
	number := func(n uint8) string {
		if n == 0 {
			return ""
		}
		return strconv.Itoa(int(n))
	}
	timestamp := ""
	if !d.Timestamp.IsZero() {
		timestamp = d.Timestamp.UTC().Format(time.RFC3339)
	}
	return [...][2]string{
		{wire.MetadataContentType, d.ContentType}, {wire.MetadataContentEncoding, d.ContentEncoding},
		{wire.MetadataCorrelation, d.CorrelationId}, {wire.MetadataReplyTo, d.ReplyTo}, {MetadataType, d.Type},
		{wire.MetadataAppID, d.AppId}, {wire.MetadataPriority, number(d.Priority)}, {wire.MetadataMessageID, d.MessageId},
		{wire.MetadataTimestamp, timestamp}, {MetadataExpiration, d.Expiration}, {wire.MetadataUserID, d.UserId},
		{wire.MetadataDeliveryMode, number(d.DeliveryMode)}, {wire.MetadataExchange, d.Exchange}, {MetadataRoutingKey, d.RoutingKey},
	}
}

// Marshal returns a persistent message with the present time. Its message-id is the UUID,
// otherwise the metadata amqp-message-id.
func (DefaultMarshaler) Marshal(msg *message.Message) (amqp.Publishing, error) {
	return marshal(msg, false), nil
}

func marshal(msg *message.Message, ours bool) amqp.Publishing {
	m := msg.Metadata
	p := amqp.Publishing{
		DeliveryMode: amqp.Persistent, Timestamp: time.Now(), Body: msg.Payload,
		ContentType: m[wire.MetadataContentType], ContentEncoding: m[wire.MetadataContentEncoding],
		CorrelationId: m[wire.MetadataCorrelation], ReplyTo: m[wire.MetadataReplyTo], Type: m[MetadataType], AppId: m[wire.MetadataAppID],
		MessageId: cmp.Or(msg.UUID, m[wire.MetadataMessageID]), Headers: make(amqp.Table, len(m)+1),
	}
	if !ours {
		p.Expiration = m[wire.HeaderSendExpiration]
	}
	if n, err := strconv.ParseUint(m[wire.MetadataPriority], 10, 8); err == nil {
		p.Priority = uint8(n)
	}
	for name, v := range m {
		if !property(name) && !wire.Broker(name) && (ours || !wire.Ours(name)) {
			p.Headers[name] = v
		}
	}
	if msg.UUID != "" {
		p.Headers[UUIDHeader] = msg.UUID
	}
	return p
}

func property(name string) bool {
	if !strings.HasPrefix(name, "amqp-") {
		return false
	}
	for _, p := range properties(&amqp.Delivery{}) {
		if p[0] == name {
			return true
		}
	}
	return false
}

// delivered returns the form of a delivery that needs no AMQP client. Nothing waits with it
// after until has ended.
func delivered(until context.Context, virtualHost, queue string, d *amqp.Delivery) inbound.AMQP {
	return inbound.AMQP{
		Until:       until,
		VirtualHost: virtualHost, Queue: queue, Exchange: d.Exchange, RoutingKey: d.RoutingKey, Redelivered: d.Redelivered,
		Properties: inbound.Properties{
			ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, DeliveryMode: d.DeliveryMode, Priority: d.Priority,
			CorrelationID: d.CorrelationId, ReplyTo: d.ReplyTo, Expiration: d.Expiration, MessageID: d.MessageId,
			Timestamp: d.Timestamp, Type: d.Type, UserID: d.UserId, AppID: d.AppId,
		},
		Headers: neutral(d.Headers), Body: d.Body,
	}
}

// restore gives a retry or redrive the route and expiration of its first delivery. The user-id stays empty: handlers
// trust it because the broker checks it, and anyone can write a header.
func restore(d *amqp.Delivery, received *inbound.AMQP) {
	if !received.CameBack() {
		return
	}

	_, d.Exchange, d.RoutingKey = received.Origin()
	if d.Expiration == "" {
		d.Expiration, _ = d.Headers[wire.HeaderExpiration].(string)
	}
}

// neutral returns a header table without types of the client. It does not change t, and
// shares with it what needs no conversion.
func neutral(t amqp.Table) map[string]any {
	var out map[string]any
	for name, v := range t {
		converted, changed := neutralValue(v)
		if !changed {
			continue
		}
		if out == nil {
			out = maps.Clone(map[string]any(t))
		}
		out[name] = converted
	}
	if out == nil {
		return t
	}
	return out
}

func neutralValue(v any) (_ any, changed bool) {
	switch v := v.(type) {
	case amqp.Table:
		return neutral(v), true
	case []any:
		var out []any
		for i := range v {
			converted, changed := neutralValue(v[i])
			if !changed {
				continue
			}
			if out == nil {
				out = slices.Clone(v)
			}
			out[i] = converted
		}
		if out != nil {
			return out, true
		}
	case amqp.Decimal:
		return inbound.Decimal{Scale: v.Scale, Value: v.Value}, true
	}
	return v, false
}

// again returns the message with which a delivery goes to another queue. set has the
// present text headers of the message.
func again(d *inbound.AMQP, set map[string]string) amqp.Publishing {
	props, headers := letter.Outgoing(d, set)
	table := make(amqp.Table, len(headers))
	maps.Copy(table, headers)
	return amqp.Publishing{
		Headers: table, ContentType: props.ContentType, ContentEncoding: props.ContentEncoding,
		DeliveryMode: amqp.Persistent, // it must survive a restart, even if its producer did not ask for that
		Priority:     props.Priority, CorrelationId: props.CorrelationID, ReplyTo: props.ReplyTo, MessageId: props.MessageID,
		Timestamp: props.Timestamp, Type: props.Type, AppId: props.AppID, Body: d.Body,
	}
}

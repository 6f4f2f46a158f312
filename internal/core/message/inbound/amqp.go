package inbound

import (
	"cmp"
	"context"
	"math/big"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// AMQP is an AMQP 0-9-1 message as it was on the wire, without types of the client. Its copies are made of it, so that
// they lose nothing. Several goroutines may read it, so it must not be changed.
type AMQP struct {
	// VirtualHost and Queue that it was consumed from.
	VirtualHost, Queue string
	// Exchange that it was published to. Empty is the default exchange.
	Exchange string
	// RoutingKey that it was published with.
	RoutingKey string
	// Redelivered is the broker's flag: the message may have been delivered before.
	Redelivered bool
	// Properties of the message.
	Properties Properties
	// Headers with the types that they have on the wire: nil, bool, int8, int16, int32,
	// int64, uint8, uint16, uint32, float32, float64, string, []byte, time.Time (whole
	// seconds), Decimal, []any and map[string]any of these.
	Headers map[string]any
	// Body is the payload.
	Body []byte
	// Stored says that the message has waited in the table sekali_queued, and comes from there.
	Stored bool
	// NeedsStoring says that the message must move to that table instead of running, because its queue has taken it back.
	NeedsStoring bool
	// SoleConsumer says that the queue is known to deliver to one consumer at a time, so its order holds across instances.
	// TakesOver marks the first delivery to such a consumer.
	SoleConsumer, TakesOver bool
	// Until ends when nothing may wait with the message any longer, see letter.UntilStopping.
	// Nil means that it never ends. It has no values.
	Until context.Context //nolint:containedctx // belongs to the delivery
	// Keeper is nil unless package rabbit consumed the delivery.
	Keeper Keeper
}

// Properties are the AMQP basic properties. An empty value is an absent one, as it is
// for AMQP clients in Go.
type Properties struct {
	ContentType     string
	ContentEncoding string
	// DeliveryMode is 2 for persistent messages.
	DeliveryMode  uint8
	Priority      uint8
	CorrelationID string
	ReplyTo       string
	// Expiration in milliseconds, as text.
	Expiration string
	MessageID  string
	// Timestamp in whole seconds.
	Timestamp time.Time
	Type      string
	UserID    string
	AppID     string
}

// Decimal is the AMQP decimal: Value / 10^Scale.
type Decimal struct {
	Scale uint8
	Value int32
}

// String returns plain decimal notation: Decimal{2, 12345} is 123.45.
func (d Decimal) String() string {
	s := big.NewInt(int64(d.Value)).String()
	neg := strings.HasPrefix(s, "-")
	s = strings.TrimPrefix(s, "-")
	if n := int(d.Scale); n > 0 {
		if len(s) <= n {
			s = strings.Repeat("0", n-len(s)+1) + s
		}
		s = s[:len(s)-n] + "." + s[len(s)-n:]
	}
	if neg {
		return "-" + s
	}
	return s
}

// Header returns a header as key rules read it: they know no AMQP types.
func (d *AMQP) Header(name string) (any, bool) { return Header(d.Headers, name) }

// Header returns one of the typed headers as key rules read it.
func Header(headers map[string]any, name string) (any, bool) {
	v, ok := headers[name]
	if n, isDecimal := v.(Decimal); isDecimal {
		return n.String(), ok
	}
	return v, ok
}

// MessageID returns the message-id property. Without one, it returns the ID that RabbitMQ's
// JMS client sends, or Watermill's UUID.
func (d *AMQP) MessageID() string {
	id := d.Properties.MessageID
	for _, name := range [...]string{"JMSMessageID", "_watermill_message_uuid"} {
		if id == "" {
			id, _ = d.Headers[name].(string)
		}
	}
	return id
}

// Origin returns where the message was first consumed from, and where it was first
// published to. After a retry, our headers say so.
func (d *AMQP) Origin() (queue, exchange, routingKey string) {
	if !d.CameBack() {
		return d.Queue, d.Exchange, d.RoutingKey
	}
	queue, _ = d.Headers[wire.HeaderQueue].(string)
	exchange, _ = d.Headers[wire.HeaderExchange].(string)
	routingKey, _ = d.Headers[wire.HeaderRoutingKey].(string)
	return queue, exchange, routingKey
}

// CameBack reports whether this is a retry or redrive whose headers name its origin. A new message has such headers,
// too, if its producer copied them from one that it consumed. But it is routed like any other.
func (d *AMQP) CameBack() bool {
	queue, ok := d.Headers[wire.HeaderQueue].(string)
	if !ok {
		return false
	}
	if d.Exchange == "" || d.RoutingKey == d.Queue {
		return true
	}

	// An operator's retry queue may lead back through an exchange of its own.
	return queue == d.Queue && d.Headers[wire.HeaderExchange] != d.Exchange && d.Headers[wire.HeaderDeath] != nil
}

// route returns the Arrival.Route of the message.
func (d *AMQP) route() string {
	_, exchange, routingKey := d.Origin()
	return cmp.Or(routingKey, exchange)
}

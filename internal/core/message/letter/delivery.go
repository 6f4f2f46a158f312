package letter

import (
	"cmp"
	"context"
	"errors"
	"math/big"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Delivery is an AMQP 0-9-1 message as it was on the wire. Its copies are made of it, so that they lose nothing. What
// all transports have in common is in broker.Delivery. Several goroutines may read it, so it must not be changed.
type Delivery struct {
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
	// NeedsStoring says that the message is near the delivery limit of its queue, and must move to that table.
	NeedsStoring bool
	// Until ends when nothing may wait with the message any longer, see UntilStopping. Nil
	// means that it never ends. It has no values.
	Until context.Context //nolint:containedctx // belongs to the delivery
	// Passage is nil unless the delivery is one of our Watermill subscriber.
	Passage *Passage
	// Parker is nil unless package rabbit consumed the delivery.
	Parker Parker
	// Worker is nil unless the delivery is one of our Watermill subscriber.
	Worker Worker
	// Keeper is nil unless package rabbit consumed the delivery.
	Keeper Keeper
}

// Worker is a delivery's share of its subscriber's concurrency.
type Worker interface {
	// Yield lets another delivery have the worker while wait runs, and returns when this one has a worker again. wait
	// must be short: the delivery keeps its share of the prefetch.
	Yield(wait func())
}

// Parker lets other deliveries go on while one cannot publish its retry or dead letter.
type Parker interface {
	// Park reports whether the broker blocks publishers before ctx ends. The delivery then gives up its worker and its
	// share of the prefetch, within limits. Its handler must not run again.
	Park(ctx context.Context) (blocked bool)
	// ParkNow parks the delivery although the broker does not block publishers.
	ParkNow()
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
func (d *Delivery) Header(name string) (any, bool) { return Header(d.Headers, name) }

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
func (d *Delivery) MessageID() string {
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
func (d *Delivery) Origin() (queue, exchange, routingKey string) {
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
func (d *Delivery) CameBack() bool {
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

// Context is the context of one message of package rabbit. It is a part of the delivery, which saves allocations.
type Context struct {
	context.Context //nolint:containedctx // ends when the message is settled

	Delivery Delivery // see Set
	common   broker.Delivery
	message  inbound.Message
}

// Set gives the context its delivery.
func (c *Context) Set(d Delivery) {
	_, exchange, routingKey := d.Origin()
	c.Delivery = d
	c.common = broker.Delivery{
		Broker: d.VirtualHost, Queue: d.Queue, Route: cmp.Or(routingKey, exchange), Headers: d.Headers,
		Redelivered: d.Redelivered, Stopping: d.Until,
	}
	c.message = inbound.Message{Delivery: &c.common, AMQP: &c.Delivery, Redelivered: d.Redelivered}
}

// Value implements context.Context.
func (c *Context) Value(key any) any {
	if key == (inbound.Key{}) {
		return &c.message
	}
	return c.Context.Value(key)
}

// WithDelivery puts the delivery of an AMQP message into its context.
func WithDelivery(ctx context.Context, d *Delivery) context.Context {
	c := &Context{Context: ctx}
	c.Set(*d)
	return c
}

// Attach gives its delivery to the AMQP message that broker.SetDelivery has just put into ctx, before anyone else reads
// it. The context then has what package rabbit would have put there, and the message's lane.
func Attach(ctx context.Context, d Delivery) {
	m, _ := ctx.Value(inbound.Key{}).(*inbound.Message)
	common, _ := m.Delivery.(*broker.Delivery)

	d.VirtualHost = common.Broker
	d.Queue = common.Queue
	d.Until = common.Stopping
	_, exchange, routingKey := d.Origin()
	common.Route = cmp.Or(routingKey, exchange)
	common.Headers = d.Headers

	m.AMQP = &d
	m.UUID = ""
	m.Metadata = nil
}

// FromContext returns the AMQP message that ctx belongs to. ok is false if the message did not come from package
// rabbit, even if it has a broker.Delivery.
func FromContext(ctx context.Context) (d *Delivery, ok bool) {
	d, ok = inbound.From(ctx).AMQP.(*Delivery)
	return d, ok
}

// UntilStopping returns the context for everything that only waits with a message: for a
// database, or for the next retry. It has the values of ctx. It ends when the subscriber
// shuts down or has lost the channel of the delivery, because the message is then better
// off in its queue. The context of the message itself lives on, so that a running
// handler can finish.
//
// It does not end with a deadline that other middleware gave the message. Otherwise a message that fails would
// return to its queue each time, and its attempts would be forgotten.
func UntilStopping(ctx context.Context) (context.Context, context.CancelFunc) {
	if d, _ := broker.DeliveryOf(ctx); d.Stopping != nil {
		return waiting{d.Stopping, ctx}, func() {}
	}
	if _, limited := ctx.Deadline(); !limited {
		return ctx, func() {}
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})
	return lasting, func() { stop(); cancel() }
}

// waiting ends with one context and has the values of another one.
type waiting struct {
	context.Context //nolint:containedctx // only its end counts

	values context.Context //nolint:containedctx // of the message
}

func (w waiting) Value(key any) any {
	if v, ok := w.Context.Value(key).(context.Context); ok {
		return v // package context asks here how to cancel
	}
	return w.values.Value(key)
}

// HasIncoming reports whether ctx is that of one incoming message.
func HasIncoming(ctx context.Context) bool {
	m := inbound.From(ctx)
	return m.Delivery != nil || m.Metadata != nil
}

// Incoming returns a header of the message whose handler has this context, as text.
func Incoming(ctx context.Context, name string) string {
	if text := inbound.From(ctx).Metadata[name]; text != "" {
		return text
	}
	d, _ := broker.DeliveryOf(ctx)
	text, _ := Text(d.Headers[name])
	return text
}

package stack

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const (
	// amqpMessageID is the metadata in which our AMQP marshaler keeps the message-id
	// property. With watermill-amqp's subscriber, it is the only place.
	amqpMessageID = "amqp-message-id"
	// jmsMessageID is the header in which RabbitMQ's JMS client sends JMSMessageID.
	jmsMessageID = "JMSMessageID"
)

// delivery is one Watermill message as package settle sees it. If the transport has typed
// headers or an AMQP message ID, these count; metadata is only their text.
type delivery struct {
	config  *Config
	msg     *message.Message
	in      *inbound.Delivery // of msg
	handler *handler
	stack   *Stack // nil for Idempotent alone

	scan  identity.Scan
	copy  *message.Message // what the handler got, if it succeeded
	acked bool
	ran   bool

	poisoned bool // the run is rolled back, and Idempotent acknowledges the message
}

// handler is one handler of a router.
type handler struct {
	fn      message.HandlerFunc
	gate    recovery.Gate
	prepare func(ctx context.Context, consumer, queue, handler string) error
	ready   atomic.Bool
	guard   *watermillcheck.Guard
}

// arrive prepares a message for its claim, and returns its delivery. While a service moves to a Broker, another
// subscriber may get the copies that its new instances made. Its own copies keep their UUID.
func (h *handler) arrive(msg *message.Message, rule inbox.Key) *inbound.Delivery {
	in := inbound.From(msg.Context())
	namesQueue := in.Arrived().Queue != ""
	h.guard.Arrive(msg, in.Settlement)
	// A service has noted the properties. A GoChannel can pass on the context of another handler's message.
	if ctx := msg.Context(); !namesQueue && txn.From(ctx) == nil {
		letter.NoteProperties(msg, inbound.Hosted(ctx).AMQP)
	}
	if len(msg.Payload) == 0 && msg.Metadata[wire.RecordTombstone] != "" {
		msg.Payload = nil // the table of dead letters does not tell nil from empty
		if letter.IsEmptyEvent(rule, &delivery{msg: msg, in: in}) {
			delete(msg.Metadata, wire.RecordTombstone)
		}
	}
	if !namesQueue && copyid.Restore(msg) {
		delete(msg.Metadata, copyid.Header)
	}

	return in
}

// Register implements settle.Message.
func (d *delivery) Register(ctx context.Context) error {
	if d.handler.ready.Load() {
		return nil
	}
	consumer, err := d.config.consumer(ctx)
	if err == nil {
		err = d.handler.prepare(ctx, consumer, d.config.queue(ctx, consumer), message.HandlerNameFromCtx(ctx))
	}
	d.handler.ready.Store(err == nil)
	return err
}

// Header implements inbox.Message.
func (d *delivery) Header(name string) (any, bool) {
	if h, ok := inbound.Header(d.in.Arrived().Headers, name); ok {
		return h, true
	}
	s, ok := d.msg.Metadata[name]
	return s, ok
}

var _ identity.HeaderLister = (*delivery)(nil)

// HeaderNames implements identity.HeaderLister.
func (d *delivery) HeaderNames(want string, match identity.HeaderMatch) []string {
	names := identity.HeaderNames(d.msg.Metadata, want, match)
	if on := d.in.Arrival; on != nil {
		names = append(names, identity.HeaderNames(on.Headers, want, match)...)
	}
	return names
}

// MessageID implements inbox.Message.
func (d *delivery) MessageID() string {
	if on := d.in.AMQP; on != nil && on.MessageID() != "" {
		return on.MessageID()
	}
	on := d.in.Arrived()
	ownTransport := on.Broker != "" && on.Broker != wire.Application // an application keeps the keys that it had with a Stack
	if ownTransport && d.in.Ported() && d.msg.UUID != "" {
		return d.msg.UUID // the metadata may be copied from another message
	}
	return cmp.Or(d.msg.Metadata[amqpMessageID], d.msg.Metadata[jmsMessageID], d.msg.UUID)
}

var _ identity.Subscribed = (*delivery)(nil)

// Subscription implements identity.Subscribed.
func (d *delivery) Subscription() string { return message.SubscribeTopicFromCtx(d.msg.Context()) }

// Body implements inbox.Message.
func (d *delivery) Body() []byte { return d.msg.Payload }

var _ identity.ScanKeeper = (*delivery)(nil)

// KeptScan implements identity.ScanKeeper.
func (d *delivery) KeptScan() *identity.Scan {
	if d.CustomFingerprint() {
		return nil
	}
	return &d.scan
}

var _ inbound.Source = (*delivery)(nil)

// Received implements inbound.Source.
func (d *delivery) Received() inbound.Received {
	return inbound.Received{UUID: d.msg.UUID, Metadata: d.msg.Metadata, Body: d.msg.Payload}
}

// Fingerprint implements settle.Message.
func (d *delivery) Fingerprint() ([]byte, error) {
	if d.config.Fingerprint == nil {
		return inbox.Fingerprint(d.msg.Payload), nil
	}

	msg := withoutRoute(d.msg, d.in, d.handler.gate.On())
	if d.stack != nil && d.stack.config.Fingerprinter != nil {
		return d.stack.config.Fingerprinter.TryFingerprint(d.msg, msg)
	}
	return d.config.Fingerprint(msg), nil
}

// withoutRoute hides the route from a func that hashes all metadata: stored fingerprints lack it, and copies can come
// by different routes. A producer's own headers with these names count.
func withoutRoute(msg *message.Message, in *inbound.Delivery, keepsSent bool) *message.Message {
	out := msg.Copy()
	out.SetContext(msg.Context())
	delete(out.Metadata, identity.TopicsHeader)
	maps.DeleteFunc(out.Metadata, func(name, _ string) bool { return wire.Derived(msg.Metadata, name) })
	// A copy has the fingerprint of its original. Only copies from RabbitMQ's queues do not, whose fingerprints are stored.
	typed := in.AMQP != nil
	if in.Ported() || typed && in.AMQP.Stored || keepsSent || msg.Metadata[wire.HeaderReplay] != "" {
		maps.DeleteFunc(out.Metadata, func(name, _ string) bool { return wire.Ours(name) })
	}

	for _, name := range [...]string{wire.MetadataExchange, wire.MetadataRoutingKey} {
		delete(out.Metadata, name)
		if typed {
			if text, sent := letter.Text(in.AMQP.Headers[name]); sent {
				out.Metadata[name] = text
			}
		}
	}
	return out
}

// CustomFingerprint implements settle.Message.
func (d *delivery) CustomFingerprint() bool {
	if d.stack != nil && d.stack.config.Fingerprinter != nil {
		return !d.stack.config.Fingerprinter.HashesOnlyBody()
	}

	return d.config.Fingerprint != nil
}

// Delay implements settle.Message.
func (d *delivery) Delay(ctx context.Context, f wire.Facts, wait time.Duration) error {
	return d.stack.config.Delayer(ctx, d.with(ctx, f), wait)
}

// DeadLetter implements settle.Message.
func (d *delivery) DeadLetter(ctx context.Context, f wire.Facts) error {
	queue := d.config.queue(d.msg.Context(), "")
	topic := d.stack.config.DeadLetterTopic(queue)
	ctx = letter.ToQueue(ctx, topic)
	return d.stack.letters.PublishEach(ctx, topic, d.with(ctx, f))[0]
}

// with returns the message as it came, with the facts in its metadata.
func (d *delivery) with(ctx context.Context, f wire.Facts) *message.Message {
	f.Queue = d.config.queue(d.msg.Context(), "")
	if on := d.in.AMQP; on != nil {
		f.Queue, f.Exchange, f.RoutingKey = on.Origin()
	} else if on := d.in.Arrival; on != nil {
		f.RoutingKey = on.Route
	}
	m := letter.Copy(d.msg)
	m.SetContext(ctx)
	f.Write(m.Metadata)
	for name, value := range d.msg.Metadata {
		if wire.Routing(name) && d.in.Ported() {
			m.Metadata[name] = value
		}
	}
	copyid.Renew(m)
	return m
}

// Settle implements settle.Message. The middleware never returns an error, so Watermill's router then
// acknowledges the message. That does nothing after a Nack.
func (d *delivery) Settle(ack bool) {
	d.acked = ack
	if !ack {
		d.msg.Nack()
	}
}

// queueOf returns the queue that a Broker's subscriber read the message from, or "".
func queueOf(ctx context.Context) string {
	return inbound.From(ctx).Arrived().Queue
}

// queue names the queue of a message, for the registry and for its dead letters.
func (c Config) queue(ctx context.Context, fallback string) string {
	return cmp.Or(queueOf(ctx), c.Queue, message.SubscribeTopicFromCtx(ctx), fallback)
}

// handle calls the handler with a copy of the message. It may run more than once; the
// last run counts. Package watermillcheck looks for the name of this method in stack traces.
func (d *delivery) handle(ctx context.Context) error {
	if err := d.lockLane(ctx); err != nil {
		return err
	}

	msg := d.forHandler(ctx)
	run := d.handler.guard.Begin(msg, d.ran)
	produced, err := d.handler.fn(msg)
	d.poisoned = d.stack == nil && run.IsInPoisonQueue(err)
	err = run.End(produced, err)
	d.copy, d.ran = nil, true
	if d.poisoned {
		return errPoisoned
	}
	if err != nil {
		return err
	}
	if nacked(msg) {
		return errNacked
	}
	if len(produced) > 0 {
		return driver.ConfigErrorf("handle", "the handler has returned messages, %s", hasNoOutbox)
	}
	d.copy = msg
	return nil
}

func (d *delivery) lockLane(ctx context.Context) error {
	if d.in.LockLane == nil {
		return nil
	}

	return d.in.LockLane(ctx)
}

// forHandler returns a copy of the message. A second run must not see changes of the first one.
func (d *delivery) forHandler(ctx context.Context) *message.Message {
	msg := &message.Message{UUID: d.msg.UUID, Metadata: make(message.Metadata, len(d.msg.Metadata)), Payload: bytes.Clone(d.msg.Payload)}
	maps.Copy(msg.Metadata, d.msg.Metadata)
	msg.SetContext(inbound.WithMetadata(ctx, d.msg.Metadata, msg.Metadata))
	txn.Handling(msg.Context())
	delete(msg.Metadata, wire.PoisonReason)        // of an earlier delivery
	delete(msg.Metadata, wire.HeaderSendPublisher) // a relay that is wired by hand forwards it
	delete(msg.Metadata, wire.PropertyType)
	delete(msg.Metadata, wire.PropertyMessageID)
	return msg
}

// finish copies the metadata that the handler set.
func (d *delivery) finish() {
	if d.copy == nil {
		return
	}
	if was, ok := d.msg.Metadata[wire.PoisonReason]; ok {
		d.copy.Metadata[wire.PoisonReason] = was
	}
	d.msg.Metadata = d.copy.Metadata
}

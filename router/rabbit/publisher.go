package rabbit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// PublisherConfig configures a Publisher. The zero value works.
type PublisherConfig struct {
	// Topics maps topics to exchanges and routing keys. Defaults to Queues().
	Topics Topics
	// Topology declares exchanges that are missing, and with Queues() also queues. Defaults to
	// nil: nothing is declared, and a missing exchange is an error.
	Topology *Topology
	// Marshaler makes the AMQP message. Defaults to DefaultMarshaler.
	Marshaler Marshaler
	// Window is the number of messages that can be sent and not confirmed yet. Defaults to
	// 256.
	Window int
	// Timeout limits how long a message waits to be sent, and then how long it waits to be
	// confirmed. Defaults to 30 s.
	Timeout time.Duration
}

// Publisher publishes persistent, mandatory, confirmed messages, many at a time. Without an
// error, all queues that the message was routed to have stored it. It is safe for
// concurrent use.
//
// It sends nothing from inside a transaction of an inbox. If a context of the call has one, each message fails with an
// error that names the outbox, and so does that transaction.
//
// Messages of one call arrive in order, unless one of them is refused. If the connection breaks with unconfirmed
// messages, the rest of the call fails with ErrNotSent. Publish all failed messages again to keep their order.
type Publisher struct {
	config PublisherConfig
	wire   *confirmer
	queues bool // see ToQueues
	shared bool // Close does nothing

	awaitsMarshaler bool // a transient error of the marshaler also fails the later messages of its topic
}

var _ message.Publisher = (*Publisher)(nil)

const defaultWindow = 256

// NewPublisher checks the configuration. It does not connect yet. Close the publisher
// before the connection.
func NewPublisher(conn *Connection, c PublisherConfig) (*Publisher, error) {
	var errs []error
	if conn == nil {
		errs = append(errs, errNoConnection)
	}
	var err error
	c.Topics, err = c.Topics.withDefaults()
	errs = append(errs, err)
	c.Topology, err = c.Topology.withDefaults()
	errs = append(errs, err, notNegative("Timeout", c.Timeout))
	if c.Window < 0 {
		errs = append(errs, fmt.Errorf("Window is %d: must not be negative", c.Window))
	}
	if err := errors.Join(errs...); err != nil {
		return nil, fmt.Errorf("new publisher: %w", err)
	}
	c.Window = cmp.Or(c.Window, defaultWindow)
	c.Timeout = cmp.Or(c.Timeout, 30*time.Second)
	if c.Marshaler == nil {
		c.Marshaler = DefaultMarshaler{}
	}
	return &Publisher{config: c, wire: newConfirmer(conn, c)}, nil
}

// PublishError is the failure of one message.
type PublishError struct {
	// Topic that it was published to.
	Topic string
	// MessageUUID of the Watermill message.
	MessageUUID string
	// Err wraps one of the errors of this package, unless the message has the context of an open transaction.
	Err error
}

// Error names topic and message before the cause.
func (e *PublishError) Error() string {
	return fmt.Sprintf("publish message %q to %q: %s", e.MessageUUID, e.Topic, e.Err)
}

// Unwrap returns the cause.
func (e *PublishError) Unwrap() error { return e.Err }

// Publish returns nil if all messages are confirmed. Otherwise it returns the errors of
// those that are not, each a *PublishError. The others were published.
//
// It does not end with the context of a message: a handler that has committed during a
// shutdown must still publish its events.
func (p *Publisher) Publish(topic string, msgs ...*message.Message) error {
	return errors.Join(p.PublishEach(context.Background(), topic, msgs...)...)
}

// PublishEach returns one result for each message, in order. Nil means confirmed. If ctx
// ends first, the error is ErrNotSent or ErrUnknown.
func (p *Publisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return p.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

// PublishTopics is PublishEach for messages of several topics: topics[i] is that of msgs[i]. The
// messages are sent in their order.
func (p *Publisher) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	if errs := p.refuseUncommitted(ctx, topics, msgs); errs != nil {
		return errs
	}

	errs := p.send(ctx, topics, msgs, false)
	p.reroute(ctx, topics, msgs, errs)
	return errs
}

// refuseUncommitted returns nil unless events would leave before their commit. ToQueues sends copies, not events.
func (p *Publisher) refuseUncommitted(ctx context.Context, topics []string, msgs []*message.Message) []error {
	if p.queues {
		return nil
	}

	errs := letter.RefuseUncommitted(ctx, topics, msgs)
	for i, err := range errs {
		errs[i] = &PublishError{Topic: topics[i], MessageUUID: msgs[i].UUID, Err: err}
	}

	return errs
}

// send publishes each message once. With fallback, letters take their second route.
func (p *Publisher) send(ctx context.Context, topics []string, msgs []*message.Message, fallback bool) []error {
	errs := make([]error, len(msgs))
	out := make([]outgoing, len(msgs))
	end, away := p.wire.begin() // away: the broker cannot be reached, so no other topic needs to wait for it
	defer end()

	ready := make(map[recipient]destination)
	for i, msg := range msgs {
		ours := p.isLetter(ctx, topics[i], msg)
		if away == nil && ours && (p.queues || isRedrive(msg) != fallback) {
			out[i], errs[i] = p.marshalLetter(topics[i], true, msg)
			continue
		}

		a := p.recipientOf(topics[i], msg)
		to, known := ready[a]
		if !known && away == nil {
			to = p.wire.resolve(ctx, a)
			ready[a] = to
			if broker.ResultOf(to.err) == broker.NotSent && !p.wire.conn.publish.open() {
				away = to.err
			}
		}
		switch errs[i] = cmp.Or(away, to.err); {
		case errs[i] != nil:
		case ours:
			out[i], errs[i] = p.marshalLetter(a.topic, to.direct, msg)
		default:
			out[i], errs[i] = p.marshal(a, to, msg)
			if p.awaitsMarshaler && isTransient(errs[i]) {
				ready[a] = destination{err: notSentAfter(errs[i])}
			}
		}
	}

	p.keepRoutingKeys(ctx, msgs, out, errs)
	p.wire.each(ctx, out, errs)
	for i, msg := range msgs {
		for step := 0; errors.Is(errs[i], errHeaders) && p.isLetter(ctx, topics[i], msg); step++ {
			o, ok := out[i].lighter(step)
			if !ok {
				break
			}
			out[i], errs[i] = o, nil
			p.wire.each(ctx, out[i:i+1], errs[i:i+1])
		}
		if errs[i] != nil {
			p.wire.forget(topics[i], out[i].exchange, errs[i])
			errs[i] = &PublishError{Topic: topics[i], MessageUUID: msg.UUID, Err: errs[i]}
		}
	}
	return errs
}

func (p *Publisher) marshal(a recipient, to destination, msg *message.Message) (outgoing, error) {
	var publishing amqp.Publishing
	err := protect(func() (err error) { publishing, err = p.config.Marshaler.Marshal(msg); return err })
	if err != nil {
		return outgoing{}, fmt.Errorf("marshal: %w: %w", ErrNotSent, err)
	}
	if a.reply && publishing.CorrelationId == "" {
		publishing.CorrelationId = replyCorrelation(msg)
	}

	exchange, key := "", a.topic
	if to.route != nil {
		exchange, key = to.route.exchange, to.route.key
	} else if !to.direct {
		exchange, key = p.config.Topics.Exchange(a.topic), p.config.Topics.RoutingKey(a.topic)
	}
	out, err := prepareMessage(exchange, key, publishing)

	// A server-named address ends with its client, and RabbitMQ 3 returns even a direct reply that it delivered.
	out.optional = to.direct && serverNamed(a.topic)
	return out, err
}

// ToQueues returns a publisher for redrives. Its topics are
// queues, which it reaches through the default exchange.
//
// It publishes a message of our Subscriber as it was delivered, with all types and
// properties. It replaces the "sekali-" headers by those of the metadata, and removes
// headers that belong to one delivery. user-id and expiration move to headers of ours. If
// the headers then do not fit a frame, it cuts our texts, and after that removes the
// largest headers of others and names them in sekali-dropped. Other messages are published
// with all their metadata.
//
// Other Publishers keep the headers of Sekali's letters, too, unless a wrapper replaces their
// contexts. They route dead letters by Topics, and to the queue if nothing is bound.
//
// It shares the channel with p, and its Close does nothing.
func (p *Publisher) ToQueues() *Publisher {
	return &Publisher{config: p.config, wire: p.wire, queues: true, shared: true}
}

// unclosable returns the same publisher with a Close that does nothing. A Watermill router closes the
// publisher of each handler that ends, although other handlers may still need it.
func (p *Publisher) unclosable() *Publisher {
	return &Publisher{config: p.config, wire: p.wire, queues: p.queues, shared: true}
}

// VirtualHost returns the name of the broker's virtual host.
func (p *Publisher) VirtualHost() string { return p.wire.conn.vhost }

// Close refuses new messages, waits for those on their way, and closes the channel. The
// connection stays open.
func (p *Publisher) Close() error {
	if p.shared {
		return nil
	}
	return p.wire.close()
}

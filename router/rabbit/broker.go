package rabbit

import (
	"cmp"
	"context"
	"errors"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// transport is RabbitMQ as a broker.Broker. A service puts its table around it. The operators' tools use it without, and
// then send redrives through the broker's queues.
type transport struct {
	*Connection

	publisher    *Publisher
	absentQueues queueSet // the dead letter queues that the broker lacks or hides
}

var (
	_ broker.Broker    = (*transport)(nil)
	_ broker.Connector = (*transport)(nil)
	_ broker.Declarer  = (*transport)(nil)
	_ broker.Counter   = (*transport)(nil)
	_ broker.Capable   = (*transport)(nil)

	_ port.ConsumerSetter   = (*transport)(nil)
	_ port.Binder           = (*transport)(nil)
	_ port.Unbinder         = (*transport)(nil)
	_ port.KeyLaner         = (*transport)(nil)
	_ port.SoleReaderFinder = (*transport)(nil)
	_ port.UncountedLister  = (*transport)(nil)
	_ port.WireFormer       = (*transport)(nil)
)

// NewBroker returns RabbitMQ as a broker, for service.OpenOn and a [broker.Wrapper]. [broker.As] finds all optional interfaces
// in it. It takes over conn: Close closes it. The Topics, Topology and Marshaler of c apply to subscribers, too.
func NewBroker(conn *Connection, c PublisherConfig) (broker.Broker, error) {
	c.Topology = c.Topology.besideTable()
	publisher, err := NewPublisher(conn, c)
	if err != nil {
		return nil, err
	}

	return &transport{Connection: conn, publisher: publisher}, nil
}

// Name returns the virtual host.
func (b *transport) Name() string { return b.vhost }

// Queue returns that of Topics.
func (b *transport) Queue(topic string) string { return b.publisher.config.Topics.Queue(topic) }

// DeadLetterQueues returns the Topology's queue, or the default one. The table has a dead letter queue even if the Topology
// names none.
func (b *transport) DeadLetterQueues(queue string) []string {
	t := b.publisher.config.Topology
	if t == nil || t.DeadLetterQueue(queue) == "" {
		return []string{DeadLetterQueue(queue)}
	}

	return []string{t.DeadLetterQueue(queue)}
}

// Count implements broker.Counter. It does not ask again for a missing dead letter queue, because the broker logs each
// such request as an error.
func (b *transport) Count(ctx context.Context, queue string) (broker.Count, error) {
	if b.absentQueues.has(queue) {
		return broker.Count{Missing: true}, nil
	}

	return b.Connection.Count(ctx, queue)
}

// SetConsumer implements port.ConsumerSetter, for all subscribers of the connection.
func (b *transport) SetConsumer(queue string, consumer inbound.Consumer) {
	b.consumers.Store(queue, consumer)
}

// Bind implements port.Binder, for all subscribers of the connection.
func (b *transport) Bind(subscription string, topics []string) {
	b.bindings.Store(subscription, topics)
}

// boundTo returns the topics that the queue of a subscription gets.
func (c *Connection) boundTo(subscription string) []string {
	found, _ := c.bindings.Load(subscription)
	if topics, ok := found.([]string); ok {
		return topics
	}

	return []string{subscription}
}

// declareTimeout extends the limit for declaring a subscription by the time that its bindings need.
func (c *Connection) declareTimeout(limit time.Duration, subscription string) time.Duration {
	return port.BindingTimeout(limit, len(c.boundTo(subscription)))
}

// newSubscriber gives a topic the Prefetch ReadAhead if Concurrency is not set.
func (b *transport) newSubscriber(c broker.SubscriberConfig) (*Subscriber, error) {
	config := SubscriberConfig{
		Concurrency: c.Concurrency, Prefetch: c.Prefetch, OrderBy: c.OrderBy,
		StartTimeout: c.StartTimeout, CloseTimeout: c.CloseTimeout, Marshaler: b.publisher.config.Marshaler,
	}
	if !c.Queues {
		config.Topics, config.Topology = b.publisher.config.Topics, b.publisher.config.Topology
	}
	if !c.Queues && c.Concurrency == 0 {
		config.Prefetch = cmp.Or(c.Prefetch, ReadAhead)
	}

	sub, err := NewSubscriber(b.Connection, config)
	if err != nil {
		return nil, err
	}
	sub.forLetters = c.Queues
	sub.stored = !c.Queues
	sub.isOptional = b.isOptional

	return sub, nil
}

// ToTopics returns a *Publisher.
func (b *transport) ToTopics() broker.Publisher { return b.publisher.unclosable() }

// As lets [broker.As] find the features that only Sekali uses. Programs do not call it.
func (b *transport) As(target any) bool {
	own := traits.Set{VirtualHosts: true, WireForm: true, ExactQueues: true, Scheme: "amqp", RetryQueues: true}

	if t := b.publisher.config.Topology; t != nil && len(t.RetrySteps) > 0 && port.Provide(target, port.RetrySteps(t.RetrySteps)) {
		return true
	}

	return port.Provide(target, own, unreadProbe{b}, letterLimits{b.Connection}, queueChecker{b.Connection}, dropinMaker{b})
}

// Capabilities implements broker.Capable.
func (b *transport) Capabilities() broker.Capabilities {
	return broker.Capabilities{Expiration: true, Replies: true, Redeliveries: true, LaneMetadata: wire.HeaderLane}
}

// ToQueues returns a *Publisher, see [Publisher.ToQueues].
func (b *transport) ToQueues() broker.Publisher { return b.publisher.ToQueues() }

// Connect implements broker.Connector, with the connection for publishing.
func (b *transport) Connect(ctx context.Context) (retry bool, err error) {
	return b.publish.connect(ctx)
}

// connect waits for the first result of a dial. retry says that a later dial may succeed.
func (l *link) connect(ctx context.Context) (retry bool, err error) {
	var failed error
	conn, err := l.wait(ctx, func() bool { failed = l.lastErr; return l.conn != nil || failed != nil })
	switch {
	case err != nil:
		return !errors.Is(err, ErrClosed), err
	case conn == nil:
		return !lasting(failed), failed
	case conn.IsClosed(): // the link has not noticed it yet
		return true, amqp.ErrClosed
	}

	return false, nil
}

// Declare declares by the Topology. Without one, it only looks for the queue of a topic.
func (b *transport) Declare(ctx context.Context, topic, queue string) error {
	c := b.publisher.config
	switch {
	case topic != "":
		return b.ensure(ctx, c.Topics, c.Topology, topic)
	case c.Topology == nil:
		return nil
	}

	bare := Topology{QueueType: c.Topology.QueueType, DeliveryLimit: -1, DeadLetterQueue: none}

	return bare.declareQueues(ctx, b.publish, queue)
}

// Close waits for the messages that are on their way, and closes the connection.
func (b *transport) Close() error { return errors.Join(b.publisher.Close(), b.Connection.Close()) }

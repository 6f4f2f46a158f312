package rabbit

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// transport is RabbitMQ as a broker.Broker, with all optional abilities.
type transport struct {
	*Connection

	publisher     *Publisher
	givenTopology *Topology // without its defaults
}

var (
	_ broker.Broker    = (*transport)(nil)
	_ broker.Connector = (*transport)(nil)
	_ broker.Declarer  = (*transport)(nil)
	_ broker.Delayer   = (*transport)(nil)
	_ broker.Counter   = (*transport)(nil)
	_ broker.Capable   = (*transport)(nil)

	_ port.ConsumerSetter = (*transport)(nil)
	_ port.Binder         = (*transport)(nil)
)

// NewBroker returns RabbitMQ as a broker, for a [broker.Wrapper]. [broker.As] finds all optional interfaces in it. It takes
// over conn: Close closes it. The Topics, Topology and Marshaler of c apply to subscribers, too.
//
// OpenOn of package service changes the broker, so that it declares no retry queues. Do not share it with a router.
func NewBroker(conn *Connection, c PublisherConfig) (broker.Broker, error) {
	publisher, err := NewPublisher(conn, c)
	if err != nil {
		return nil, err
	}

	return &transport{Connection: conn, publisher: publisher, givenTopology: c.Topology}, nil
}

// Name returns the virtual host.
func (b *transport) Name() string { return b.vhost }

// Queue returns that of Topics.
func (b *transport) Queue(topic string) string { return b.publisher.config.Topics.Queue(topic) }

// DeadLetterQueues returns the Topology's queue, or the default one. The table has a dead letter queue even if the Topology
// names none.
func (b *transport) DeadLetterQueues(queue string) []string {
	t := b.publisher.config.Topology
	if t == nil || b.stored != nil && t.DeadLetterQueue(queue) == "" {
		return []string{DeadLetterQueue(queue)}
	}

	return []string{t.DeadLetterQueue(queue)}
}

// Count implements broker.Counter. It does not ask again for a missing dead letter queue, because the broker logs each
// such request as an error.
func (b *transport) Count(ctx context.Context, queue string) (broker.Count, error) {
	if b.stored.lacks(queue) {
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

// Subscriber returns a *Subscriber, unless the transport uses the table. For topics, its Prefetch defaults to [ReadAhead]
// if Concurrency is not set.
func (b *transport) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	if b.stored != nil {
		return b.stored.subscriber(c)
	}

	sub, err := b.newSubscriber(c)
	if err != nil {
		return nil, err
	}

	return sub, nil
}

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

	return sub, nil
}

// ToTopics returns a *Publisher.
func (b *transport) ToTopics() broker.Publisher { return b.publisher.unclosable() }

// As lets [broker.As] find the features that only Sekali uses. Programs do not call it.
func (b *transport) As(target any) bool {
	usesTable := b.stored != nil
	own := traits.Set{
		VirtualHosts: true, WireForm: true, ExactQueues: true, Scheme: "amqp", RetryQueues: !usesTable, DatabaseQueues: usesTable,
	}
	if port.Provide(target, own, unreadProbe{b}, letterLimits{b.Connection}, tableUser{b}) {
		return true
	}

	return usesTable && port.Provide(target, b.stored)
}

// Capabilities implements broker.Capable.
func (b *transport) Capabilities() broker.Capabilities {
	can := broker.Capabilities{Expiration: true, Replies: true, Redeliveries: true}
	if b.stored != nil {
		can.DatabaseQueues = true
		can.LaneMetadata = wire.HeaderLane
	}

	return can
}

// ToQueues returns a *Publisher, see [Publisher.ToQueues].
func (b *transport) ToQueues() broker.Publisher { return b.publisher.ToQueues() }

// Connect implements broker.Connector, with the connection for publishing.
func (b *transport) Connect(ctx context.Context) (retry bool, err error) {
	l := b.firstLink()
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

// Delays returns the wanted steps, or else those of the Topology or the default ones. If one has no retry queue, it
// logs that and returns none.
func (b *transport) Delays(ctx context.Context, queue string, wanted []time.Duration) ([]time.Duration, error) {
	if t := b.publisher.config.Topology; t != nil && wanted == nil {
		wanted = t.RetrySteps
	}
	if wanted != nil && len(wanted) == 0 {
		return wanted, nil
	}

	delayer, err := NewDelayer(b.publisher, wanted)
	if err != nil {
		return nil, err
	}

	err = delayer.Check(ctx, queue)
	if errors.Is(err, ErrNoQueue) {
		b.config.Logger.Warn("there are no retry queues for delayed retry: create them, or set Topology to have them declared",
			"queue", queue, "err", err)
		return nil, nil
	}

	return delayer.steps, err
}

// Delay publishes to the retry queue of a step.
func (b *transport) Delay(ctx context.Context, queue string, msg *message.Message, step time.Duration) error {
	return b.ToQueues().PublishEach(ctx, RetryQueue(queue, step), msg)[0]
}

// Close waits for the messages that are on their way, and closes the connection.
func (b *transport) Close() error { return errors.Join(b.publisher.Close(), b.Connection.Close()) }

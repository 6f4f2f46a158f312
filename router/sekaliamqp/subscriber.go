package sekaliamqp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/dropin"
	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// defaultPrefetch replaces an unlimited prefetch, whose messages could reach the broker's consumer timeout.
const defaultPrefetch = 20

// Subscriber takes the place of watermill-amqp's subscriber. It is safe for concurrent use.
type Subscriber struct {
	config amqp.Config // package peek reads this field
	logger watermill.LoggerAdapter
	conn   *connection

	mu      sync.Mutex // no subscription begins while Close waits for them
	closing context.Context
	close   context.CancelFunc
	running sync.WaitGroup
	release sync.Once
	hosted  atomic.Bool // a service has subscribed, and closes it
}

var (
	_ message.Subscriber           = (*Subscriber)(nil)
	_ message.SubscribeInitializer = (*Subscriber)(nil)
)

// NewSubscriber connects to the broker. logger may be nil.
func NewSubscriber(config amqp.Config, logger watermill.LoggerAdapter) (*Subscriber, error) {
	if err := checkSubscriber(config); err != nil {
		return nil, fmt.Errorf("new subscriber: %w", err)
	}
	logger = orNop(logger)
	conn, err := connect(config.Connection, rabbit.Consume, logger)
	if err != nil {
		return nil, fmt.Errorf("new subscriber: %w", err)
	}

	s := &Subscriber{config: adapt(config), logger: logger, conn: conn}
	s.closing, s.close = context.WithCancel(context.Background())

	return s, nil
}

// Subscribe declares the queue of a topic, and consumes from it until ctx ends or the Subscriber is closed. It
// reconnects without a limit. While Consume.Exclusive, here or in another instance, keeps it from consuming, it returns no
// error, and delivers messages once the other consumer has left.
func (s *Subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	call := hosted.CallOf(ctx)

	ctx, stop := context.WithCancel(ctx)
	c := s.configFor(topic, call)
	reader, err := s.open(ctx, topic, c)
	if err != nil {
		stop()
		return nil, fmt.Errorf("subscribe to %q: %w", topic, err)
	}
	if call != nil {
		s.hosted.Store(true)
	}

	msgs, err := reader.Subscribe(ctx, topic)
	if err != nil {
		stop()
		return nil, err
	}

	queue := c.Topics.Queue(topic)
	subscribed := hosted.Queue{
		ID: s.conn.Address() + " " + queue, Name: queue, Window: c.Concurrency, Ready: s.conn.Ready, Stop: stop,
		Count:      func(ctx context.Context) (broker.Count, error) { return s.count(ctx, queue) },
		CountOther: s.count,
		Requeue:    func(ctx context.Context, d *inbound.AMQP) error { return s.requeue(ctx, queue, d) },
	}
	if call != nil {
		call.Add(subscribed)
	}

	return msgs, nil
}

// SubscribeInitialize declares the queue of a topic, and does not consume.
func (s *Subscriber) SubscribeInitialize(topic string) error {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()

	reader, err := s.open(ctx, topic, s.configFor(topic, nil))
	if err != nil {
		return fmt.Errorf("initialize %q: %w", topic, err)
	}

	return reader.SubscribeInitialize(topic)
}

// open returns the reader of one subscription. It is closed when ctx ends, or with the Subscriber.
func (s *Subscriber) open(ctx context.Context, topic string, c readerConfig) (*rabbit.Subscriber, error) {
	if c.Topics.Queue(topic) == "" {
		return nil, errors.New("the queue has no name: return one from Queue.GenerateName")
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing.Err() != nil {
		return nil, rabbit.ErrClosed
	}

	reader, err := s.conn.maker.NewSubscriber(c.SubscriberConfig, c.dropin)
	if err != nil {
		return nil, err
	}
	s.running.Go(func() {
		select {
		case <-ctx.Done():
		case <-s.closing.Done():
		}
		_ = reader.Close() // it never fails
	})

	return reader, nil
}

// readerConfig configures the reader of one subscription.
type readerConfig struct {
	rabbit.SubscriberConfig

	dropin dropin.Settings
}

// configFor calls each generator once, because it may return a random name. call is nil outside a service.
func (s *Subscriber) configFor(topic string, call *hosted.Call) readerConfig {
	var settings hosted.Settings
	if call != nil {
		settings = call.Settings
	}

	names := amqp.BuildTopologyParams{
		Topic:        topic,
		QueueName:    s.config.Queue.GenerateName(topic),
		ExchangeName: s.config.Exchange.GenerateName(topic),
		RoutingKey:   s.config.QueueBind.GenerateRoutingKey(topic),
	}
	consume := s.config.Consume

	c := rabbit.SubscriberConfig{
		Topics: rabbit.Queues(), Marshaler: marshaler{inner: s.config.Marshaler, queue: names.QueueName},
		StartTimeout: settings.StartTimeout, CloseTimeout: settings.CloseTimeout, ConsumeArguments: consume.Arguments,
	}
	c.Topics.Queue = constant(names.QueueName)
	c.Topics.Exchange = constant(names.ExchangeName)
	c.Concurrency, c.Prefetch = limits(settings, consume.Qos.PrefetchCount)

	singleActive, _ := s.config.Queue.Arguments[client.SingleActiveConsumerArg].(bool)
	own := dropin.Settings{
		InOrder: settings.Lanes || consume.Exclusive || singleActive, Exclusive: consume.Exclusive, Tag: consume.Consumer,
		Lanes: settings.Lanes, Turn: settings.Turn, Unreadable: settings.Unreadable, CancelAtStop: call == nil,
		Consumer: settings.Consumer,
		Declare: func(ch *client.Channel, _ string) error {
			return s.config.TopologyBuilder.BuildTopology(ch, names, s.config, s.logger)
		},
	}

	return readerConfig{SubscriberConfig: c, dropin: own}
}

// limits returns how many unsettled messages the subscriber passes on, and how many the broker sends.
func limits(settings hosted.Settings, prefetchCount int) (window, prefetch int) {
	if settings.Turn != nil {
		return port.LanePrefetch, port.LanePrefetch
	}
	window = max(1, settings.Concurrency)

	prefetch = cmp.Or(prefetchCount, defaultPrefetch)
	switch {
	case settings.Prefetch > 0:
		prefetch = max(settings.Prefetch, window)
	case window > 1: // room for acks that share a frame, and for busy lanes
		prefetch = max(prefetch, 4*window)
	}
	prefetch = min(prefetch, math.MaxUint16)

	if window > 1 && settings.Lanes { // the service must see past the messages that wait in a busy lane
		window = prefetch
	}

	return window, prefetch
}

// count does not wait for a lost broker, which Ready reports.
func (s *Subscriber) count(ctx context.Context, queue string) (broker.Count, error) {
	if !s.IsConnected() {
		return broker.Count{}, fmt.Errorf("count queue %q without a connection: %w", queue, errors.ErrUnsupported)
	}

	return s.conn.Count(ctx, queue)
}

// IsConnected reports whether the subscriber is open and has a connection.
func (s *Subscriber) IsConnected() bool { return s.closing.Err() == nil && s.conn.isConnected() }

// Close ends all subscriptions, and cancels the contexts of their messages, except in a service, whose running handlers may
// finish. It waits for the acks of delivered messages: for 25 s, or a service's CloseTimeout.
func (s *Subscriber) Close() error {
	s.mu.Lock()
	wasClosed := s.closing.Err() != nil
	s.close()
	s.mu.Unlock()
	if wasClosed && s.hosted.Load() { // the service has waited for the first Close, as long as its stop allows
		return nil
	}

	s.running.Wait()
	s.release.Do(s.conn.release)

	return nil
}

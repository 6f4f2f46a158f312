package rabbit

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// sharedLookup is how long the messages of a session count as received together, and so share one query for the lanes that
// have rows. A session gets all lanes of its queue from its beginning, so any earlier time would be right, too.
const sharedLookup = time.Second

// brokerSubscriber is the subscriber of a transport.
//
// A queue with key lanes is read through package pump, as Kafka's partitions are. That repeats a nacked message in this
// process, whereas a basic.nack would let its lane pass it.
type brokerSubscriber struct {
	broker  *transport
	config  broker.SubscriberConfig
	plain   *Subscriber
	inLanes *pump.Subscriber
}

var _ pump.Direct = (*brokerSubscriber)(nil)

// Subscriber implements broker.Broker.
func (b *transport) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	plain, err := b.newSubscriber(c)
	if err != nil {
		return nil, err
	}

	s := &brokerSubscriber{broker: b, config: c, plain: plain}
	s.inLanes = pump.New(context.Background(), c, b.config.Logger, s.readLanes)
	s.inLanes.DelayStops(port.StoreGrace)

	return s, nil
}

// SetHandler implements pump.Direct.
func (s *brokerSubscriber) SetHandler(topic string, h pump.Handler) {
	s.plain.handlers.Store(topic, h)
	s.inLanes.SetHandler(topic, h)
}

// Abandoned implements pump.Direct.
func (s *brokerSubscriber) Abandoned() int64 {
	return s.plain.Stats().Abandoned + s.inLanes.Abandoned()
}

// Subscribe implements message.Subscriber.
func (s *brokerSubscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	if s.config.Queues {
		return s.subscribeToLetters(ctx, topic)
	}
	if s.broker.hasLanes(s.broker.Queue(topic)) {
		return s.inLanes.Subscribe(ctx, topic)
	}

	return s.plain.Subscribe(ctx, topic)
}

// subscribeToLetters returns errors.ErrUnsupported if only the table has the queue.
func (s *brokerSubscriber) subscribeToLetters(ctx context.Context, queue string) (<-chan *message.Message, error) {
	msgs, err := s.plain.Subscribe(ctx, queue)
	optional := s.broker.isOptional(queue)
	if !optional && isCode(err, amqp.AccessRefused) {
		s.broker.config.Logger.WarnContext(ctx, "messages that the broker removes from their queue stay uncollected: "+
			"grant the read permission on the dead letter queue", "queue", queue)
		optional = true
	}
	if optional && isAbsent(err) {
		s.broker.absentQueues.add(queue)
		return nil, absentError{err}
	}

	return msgs, err
}

// readLanes is the pump.Source of the queues with key lanes. The feed gets the whole prefetch, so that it can see past
// the messages of a busy lane.
func (s *brokerSubscriber) readLanes(_ context.Context, topic string, feed *pump.Feed) (run func(), err error) {
	lanes, _ := s.broker.lanesOf(s.broker.Queue(topic))
	reader, err := s.broker.newSubscriber(broker.SubscriberConfig{
		Concurrency: port.LanePrefetch, Prefetch: port.LanePrefetch,
		StartTimeout: s.config.StartTimeout, CloseTimeout: s.config.CloseTimeout,
	})
	if err != nil {
		return nil, err
	}
	reader.turnOf = lanes.Turn

	msgs, err := reader.Subscribe(feed.Stopping, topic)
	if err != nil {
		return nil, errors.Join(err, reader.Close())
	}
	feed.BeforeStop(func() { _ = reader.Close() }) // the feed must still deliver the messages that move to the table

	return func() {
		pushAll(msgs, lanes, feed)
		_ = reader.Close() // it never fails
	}, nil
}

// pushAll returns when msgs is closed, which it is after all its messages are settled.
func pushAll(msgs <-chan *message.Message, lanes port.KeyLanes, feed *pump.Feed) {
	var previous broker.Delivery
	for msg := range msgs {
		d, _ := broker.DeliveryOf(msg.Context())
		d.Lane = lanes.Of(msg)
		d.Received = previous.Received
		if d.Stopping != previous.Stopping || time.Since(d.Received) > sharedLookup {
			d.Received = time.Now()
		}
		previous = d

		in := inbound.From(msg.Context())
		done := func(acked bool) {
			if acked {
				msg.Ack()
			} else {
				msg.Nack() // its session has ended, and closing the channel returns it to its place
			}
		}
		feed.Push(pump.Item{
			Message: msg, Delivery: d, AMQP: in.AMQP, Settlement: in.Settlement, Window: port.LanePrefetch, Done: done,
		})
	}
}

// Close implements message.Subscriber.
func (s *brokerSubscriber) Close() error {
	var closing sync.WaitGroup
	closing.Go(func() { _ = s.plain.Close() }) // it never fails
	defer closing.Wait()

	return s.inLanes.Close()
}

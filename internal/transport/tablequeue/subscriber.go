package tablequeue

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Subscriber implements broker.Broker. A subscription has the messages of the transport, and the rows of its queue.
func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	live, err := b.Broker.Subscriber(liveConfig(c))
	if err != nil {
		return nil, err
	}

	s := &subscriber{broker: b, config: c, live: live, table: pump.New(b.lifetime, c, b.logger, b.source(c))}
	if direct, ok := live.(pump.Direct); ok {
		return directSubscriber{s, direct}, nil
	}

	return s, nil
}

// liveConfig configures the transport's half of a subscription. A reader of dead letters can set a Prefetch below its
// Concurrency, to get many rows at once, but only that many messages of the broker.
func liveConfig(c broker.SubscriberConfig) broker.SubscriberConfig {
	if c.Queues && c.Prefetch > 0 && c.Prefetch < c.Concurrency {
		c.Concurrency = c.Prefetch
		c.Prefetch = 0
	}

	return c
}

type subscriber struct {
	broker  *Broker
	config  broker.SubscriberConfig
	live    message.Subscriber
	table   *pump.Subscriber
	running sync.RWMutex // each subscription has a read lock until its channel is closed

	leaseKeepers sync.WaitGroup // see runLease
}

// directSubscriber is a subscriber whose transport can call handlers.
type directSubscriber struct {
	*subscriber

	direct pump.Direct
}

var _ pump.Direct = directSubscriber{}

// SetHandler implements pump.Direct.
func (s directSubscriber) SetHandler(topic string, h pump.Handler) {
	m := s.newMerger(topic, h)
	s.direct.SetHandler(topic, m.passLive)
	s.table.SetHandler(topic, m.pass)
}

// Abandoned implements pump.Direct.
func (s directSubscriber) Abandoned() int64 { return s.direct.Abandoned() + s.table.Abandoned() }

// Unacked implements pump.UnackedLister. It leaves out the rows, which operators count in the table.
func (s *subscriber) Unacked(topic string) (arrivals []time.Time, known bool) {
	if live, ok := s.live.(pump.UnackedLister); ok {
		return live.Unacked(topic)
	}

	return nil, false
}

// Subscribe implements message.Subscriber.
func (s *subscriber) Subscribe(ctx context.Context, name string) (<-chan *message.Message, error) {
	both, stop := context.WithCancel(ctx)
	live, err := s.live.Subscribe(both, name)
	if s.config.Queues && errors.Is(err, errors.ErrUnsupported) {
		stop()
		return s.table.Subscribe(ctx, name)
	}

	var stored <-chan *message.Message
	if err == nil {
		stored, err = s.table.Subscribe(both, name)
	}
	if err != nil {
		stop()
		return nil, err
	}

	out := make(chan *message.Message)
	m := s.newMerger(name, func(msg *message.Message) { offer(out, msg) })
	var workers sync.WaitGroup
	read := func(half <-chan *message.Message, pass pump.Handler) {
		defer stop()
		for msg := range half {
			if s.config.Queues && s.config.OrderBy == nil {
				workers.Go(m.offerInOrder(out, msg))
				continue
			}
			workers.Go(func() { pass(msg) })
		}
	}

	s.running.RLock()
	workers.Go(func() { read(live, m.passLive) })
	workers.Go(func() { read(stored, m.pass) })
	go func() {
		defer s.running.RUnlock()
		workers.Wait()
		close(out)
	}()

	return out, nil
}

// offer returns when the message is settled or abandoned.
func offer(out chan<- *message.Message, msg *message.Message) { send(out, msg)() }

// offerInOrder returns when the receiver has a dead letter, so that the next one cannot overtake it. The result waits
// until the letter is settled.
func (m *merger) offerInOrder(out chan<- *message.Message, msg *message.Message) (await func()) {
	d, _ := broker.DeliveryOf(msg.Context())
	select {
	case m.slots <- struct{}{}:
	case <-d.Stopping.Done():
		msg.Nack()
		return func() {}
	}

	awaitSettled := send(out, msg)
	return func() {
		awaitSettled()
		<-m.slots
	}
}

// send gives a message to the receiver, unless its subscription stops. The result waits until it is settled or abandoned.
func send(out chan<- *message.Message, msg *message.Message) (await func()) {
	ctx := msg.Context() // the receiver may replace it
	d, _ := broker.DeliveryOf(ctx)
	select {
	case out <- msg:
	case <-d.Stopping.Done():
		msg.Nack()
	}

	return func() {
		select {
		case <-msg.Acked():
		case <-msg.Nacked():
		case <-ctx.Done():
		}
	}
}

// Close implements message.Subscriber.
func (s *subscriber) Close() error {
	closed := make(chan error, 1)
	go func() { closed <- s.table.Close() }()
	err := errors.Join(s.live.Close(), <-closed)

	s.running.Lock()
	defer s.running.Unlock()
	s.leaseKeepers.Wait()

	return err
}

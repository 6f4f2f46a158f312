package tablequeue

import (
	"context"
	"errors"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Subscriber implements broker.Broker. A subscription has the messages of the transport, and the rows of its queue.
func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	live, err := b.Broker.Subscriber(c)
	if err != nil {
		return nil, err
	}

	return &subscriber{broker: b, config: c, live: live, table: pump.New(b.lifetime, c, b.logger, b.source(c))}, nil
}

type subscriber struct {
	broker      *Broker
	config      broker.SubscriberConfig
	live, table message.Subscriber
	running     sync.RWMutex // each subscription has a read lock until its channel is closed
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

	m := &merger{
		subscriber: s, out: make(chan *message.Message), slots: make(chan struct{}, max(1, s.config.Concurrency)),
		busy: make(map[string]chan struct{}),
	}
	var lanes *queue
	if !s.config.Queues {
		lanes = s.broker.queue(s.broker.Queue(name))
	}

	s.running.RLock()
	m.workers.Go(func() { defer stop(); m.read(live, lanes) })
	m.workers.Go(func() { defer stop(); m.read(stored, nil) })
	go func() {
		defer s.running.RUnlock()
		m.workers.Wait()
		close(m.out)
	}()

	return m.out, nil
}

// Close implements message.Subscriber.
func (s *subscriber) Close() error {
	closed := make(chan error, 1)
	go func() { closed <- s.table.Close() }()
	err := errors.Join(s.live.Close(), <-closed)

	s.running.Lock()
	defer s.running.Unlock()

	return err
}

// merger joins the two halves of a subscription. Each half obeys Concurrency and OrderBy, and the merger makes them hold
// for both together.
type merger struct {
	*subscriber

	out     chan *message.Message
	slots   chan struct{} // has one entry for each unsettled message
	workers sync.WaitGroup

	mu   sync.Mutex
	busy map[string]chan struct{} // by the lane of OrderBy; closed when its latest message is settled
}

// read passes on the messages of one half. lanes is nil if they need not wait behind rows.
func (m *merger) read(half <-chan *message.Message, lanes *queue) {
	for msg := range half {
		m.workers.Go(func() {
			d, _ := broker.DeliveryOf(msg.Context())
			if lanes == nil || lanes.laneOf(msg) == "" || m.admit(lanes, msg, d) {
				m.deliver(d.Stopping, msg)
			}
		})
	}
}

// admit reports whether a message is the first of its lane. Otherwise it settles the message.
func (m *merger) admit(u *queue, msg *message.Message, d broker.Delivery) bool {
	for {
		stored, err := u.storeBehind(d.Stopping, msg, d)
		if err == nil {
			if stored {
				msg.Ack()
			}
			return !stored
		}

		if d.Stopping.Err() == nil {
			m.broker.fail(u, err)
		}
		if backoff.Sleep(d.Stopping, pollEvery) != nil {
			msg.Nack()
			return false
		}
	}
}

// deliver returns when the message is settled or abandoned.
func (m *merger) deliver(stopping context.Context, msg *message.Message) {
	abandoned := msg.Context().Done()
	if m.config.OrderBy != nil {
		defer m.enter(pump.LaneOf(msg.CopyWithContext(), m.config.OrderBy, m.broker.logger))()
	}

	select {
	case m.slots <- struct{}{}:
		defer func() { <-m.slots }()
	case <-stopping.Done():
	}
	if stopping.Err() != nil {
		msg.Nack()
		return
	}

	select {
	case m.out <- msg:
	case <-stopping.Done():
		msg.Nack()
	}

	select {
	case <-msg.Acked():
	case <-msg.Nacked():
	case <-abandoned:
	}
}

// enter waits until the other half has no unsettled message in a lane of OrderBy.
func (m *merger) enter(lane string) (leave func()) {
	settled := make(chan struct{})
	m.mu.Lock()
	earlier := m.busy[lane]
	m.busy[lane] = settled
	m.mu.Unlock()

	if earlier != nil {
		<-earlier
	}

	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if close(settled); m.busy[lane] == settled {
			delete(m.busy, lane)
		}
	}
}

package main

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/pubsub"
)

const (
	// unacked is the service that crashes each time it gets unackedOrder.
	unacked      = "confirmation"
	unackedOrder = "order-1"
	// deliveryLimit is how often the broker delivers a message whose acks are lost.
	deliveryLimit = 3
)

// flakyBroker is a Pub/Sub in memory that misbehaves on purpose. It gives each message to every subscriber of its topic,
// also to two instances of one service, and it loses acks, as a crash right after the commit does.
type flakyBroker struct {
	deliveries atomic.Int64
	unsettled  atomic.Int64 // messages, counted once for each subscriber

	mu          sync.Mutex
	subscribers map[string][]*subscriber // by topic
}

// Publish implements message.Publisher.
func (b *flakyBroker) Publish(topic string, msgs ...*message.Message) error {
	b.mu.Lock()
	defer b.mu.Unlock()

	for _, s := range b.subscribers[topic] {
		for _, msg := range msgs {
			b.unsettled.Add(1)
			go s.deliverUntilSettled(msg.Copy())
		}
	}
	return nil
}

// Close implements message.Publisher.
func (*flakyBroker) Close() error { return nil }

// idle reports whether every message is settled.
func (b *flakyBroker) idle() bool { return b.unsettled.Load() == 0 }

func (b *flakyBroker) subscriber(service string) *subscriber {
	return &subscriber{broker: b, service: service, out: make(chan *message.Message)}
}

// subscriber is one subscription of an instance. It delivers one message at a time.
type subscriber struct {
	broker  *flakyBroker
	service string
	topic   string
	out     chan *message.Message
	ended   <-chan struct{}

	mu       sync.Mutex // held until a message is settled
	messages int
}

// Subscribe implements message.Subscriber.
func (s *subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	out := s.out
	s.topic = topic
	s.ended = ctx.Done()
	context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		close(s.out)
		s.out = nil
	})

	b := s.broker
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.subscribers == nil {
		b.subscribers = make(map[string][]*subscriber)
	}
	b.subscribers[topic] = append(b.subscribers[topic], s)

	return out, nil
}

// Close implements message.Subscriber.
func (*subscriber) Close() error { return nil }

// deliverUntilSettled loses the first ack of every fifth message, and every ack of unackedOrder. At the delivery limit, it
// makes a dead letter of that order, as RabbitMQ does, although it was processed.
func (s *subscriber) deliverUntilSettled(msg *message.Message) {
	defer s.broker.unsettled.Add(-1)
	s.mu.Lock()
	defer s.mu.Unlock()

	s.messages++
	alwaysCrashes := s.service == unacked && msg.Metadata["event_id"] == unackedOrder
	switch {
	case alwaysCrashes && s.topic == placed.Name:
		for range deliveryLimit {
			s.deliver(msg)
		}
		deadLetters := pubsub.PrivateName(placed.Name + "." + s.service + ".dlq")
		_ = s.broker.Publish(deadLetters, msg) // never fails
	case s.messages%5 == 0:
		s.deliver(msg)
		s.deliver(msg)
	default:
		s.deliver(msg)
	}
}

// deliver returns when the service has acknowledged the message, or has stopped.
func (s *subscriber) deliver(msg *message.Message) {
	for {
		delivery := msg.Copy()
		select {
		case s.out <- delivery:
			s.broker.deliveries.Add(1)
		case <-s.ended:
			return
		}

		select {
		case <-delivery.Nacked():
		case <-delivery.Acked():
			return
		case <-s.ended:
			return
		}
	}
}

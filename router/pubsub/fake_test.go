package pubsub_test

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/pubsub"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// server is a Pub/Sub like a Kafka with one partition: a group reads a topic in order, one message at a time. The real
// ones are tested in examples/brokers.
type server struct {
	ackDeadline time.Duration // zero: none
	ackLatency  time.Duration // Close drops an ack that is on its way

	mu        sync.Mutex
	topics    map[string][]*message.Message
	positions map[string]int // by group
	locked    map[string]bool
}

func newServer() *server {
	return &server{topics: map[string][]*message.Message{}, positions: map[string]int{}, locked: map[string]bool{}}
}

func (s *server) Publish(topic string, msgs ...*message.Message) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.topics[topic] = append(s.topics[topic], msgs...)

	return nil
}

func (s *server) Close() error { return nil }

// take locks a group, and returns its next message. It returns nil if it cannot.
func (s *server) take(topic, group string) *message.Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.locked[group] || s.positions[group] == len(s.topics[topic]) {
		return nil
	}
	s.locked[group] = true

	return s.topics[topic][s.positions[group]].Copy()
}

func (s *server) settle(group string, acked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.locked[group] = false; acked {
		s.positions[group]++
	}
}

func (s *server) position(group string) int {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.positions[group]
}

func (s *server) newSubscriber(to pubsub.Subscription) (message.Subscriber, error) {
	return &subscriber{server: s, group: to.Group, stop: func() {}}, nil
}

type subscriber struct {
	server  *server
	group   string
	stop    context.CancelFunc
	running sync.WaitGroup
}

func (s *subscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	ctx, s.stop = context.WithCancel(ctx)
	out := make(chan *message.Message)
	s.running.Go(func() {
		defer close(out)
		for ctx.Err() == nil {
			if msg := s.server.take(topic, s.group); msg != nil {
				s.deliver(ctx, msg, out)
			} else {
				time.Sleep(2 * time.Millisecond)
			}
		}
	})

	return out, nil
}

func (s *subscriber) deliver(ctx context.Context, msg *message.Message, out chan<- *message.Message) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	msg.SetContext(ctx)

	acked := false
	defer func() { s.server.settle(s.group, acked) }()
	select {
	case out <- msg:
	case <-ctx.Done():
		return
	}

	if s.server.ackDeadline > 0 {
		defer time.AfterFunc(s.server.ackDeadline, cancel).Stop()
	}
	select {
	case <-msg.Acked():
		acked = s.server.ackLatency == 0 || backoff.Sleep(ctx, s.server.ackLatency) == nil
	case <-msg.Nacked():
	case <-ctx.Done():
	}
}

func (s *subscriber) Close() error {
	s.stop()
	s.running.Wait()

	return nil
}

// publishing is a publisher made of a func.
type publishing func(topic string, msg *message.Message) error

func (p publishing) Publish(topic string, msgs ...*message.Message) error { return p(topic, msgs[0]) }
func (publishing) Close() error                                           { return nil }

type newSubscriber = func(pubsub.Subscription) (message.Subscriber, error)

// open returns the broker of the service "stock", unless c names another.
func open(t *testing.T, p message.Publisher, s newSubscriber, c pubsub.Config) *pubsub.Broker {
	t.Helper()
	c.Name, c.Logger = "fake", slog.New(slog.DiscardHandler)
	if c.Service == "" {
		c.Service = "stock"
	}

	b, err := pubsub.New(p, s, c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = b.Close() })

	return b
}

// subscribe reads the topic "orders".
func subscribe(t *testing.T, b broker.Broker, c broker.SubscriberConfig) (<-chan *message.Message, error) {
	t.Helper()
	c.CloseTimeout = 50 * time.Millisecond
	s, err := b.Subscriber(c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })

	return s.Subscribe(t.Context(), "orders")
}

func next[T any](t *testing.T, c <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-c:
	case <-time.After(time.Minute):
		t.Fatal("nothing came")
	}

	return v
}

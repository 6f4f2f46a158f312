package brokertest

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	// pause is the wait before a publish or a question is repeated.
	pause = 20 * time.Millisecond
	// quiet is how long the suite waits for what must not happen.
	quiet = 200 * time.Millisecond
)

// harness is one test: a connection of the service "stock", and a new topic.
type harness struct {
	testing.TB

	config Config
	open   func(service string) broker.Broker
	broker broker.Broker
	topic  string
	queue  string
}

func newHarness(t testing.TB, open func(service string) broker.Broker, c Config) *harness {
	h := &harness{TB: t, config: c, open: open, topic: "sekali-test." + strings.ToLower(rand.Text())}
	h.broker = h.connect("stock")
	h.queue = h.broker.Queue(h.topic)

	return h
}

func (h *harness) connect(service string) broker.Broker {
	b := h.open(service)
	h.Cleanup(func() { _ = b.Close() }) // some tests have closed it

	return b
}

func (h *harness) must(what string, err error) {
	h.Helper()
	if err != nil {
		h.Fatalf("%s: %v", what, err)
	}
}

func (h *harness) needsTwoConnections() {
	if h.config.Isolated {
		h.Skip("the transport is isolated")
	}
}

// await returns the next value of c. ok is false if c was closed.
func await[T any](h *harness, what string, c <-chan T) (v T, ok bool) {
	h.Helper()
	select {
	case v, ok = <-c:
	case <-time.After(h.config.timeout()):
		h.Fatalf("waited %s for %s", h.config.timeout(), what)
	}

	return v, ok
}

// send publishes in the background until the broker confirms, because a broker may confirm only after the ack.
func (h *harness) send(p broker.Publisher, topic string, msg *message.Message) (confirmed func()) {
	ctx, cancel := context.WithCancel(h.Context())
	result := make(chan error, 1)
	var sending sync.WaitGroup
	sending.Go(func() { result <- repeat(ctx, p, topic, msg) })
	h.Cleanup(func() { cancel(); sending.Wait() })

	return func() {
		h.Helper()
		err, _ := await(h, "the confirm of message "+msg.UUID, result)
		h.must("publish message "+msg.UUID, err)
	}
}

func repeat(ctx context.Context, p broker.Publisher, topic string, msg *message.Message) error {
	for {
		errs := p.PublishEach(ctx, topic, msg)
		if len(errs) != 1 {
			return fmt.Errorf("%d results for one message", len(errs))
		}
		if errs[0] == nil || broker.ResultOf(errs[0]) == broker.Refused {
			return errs[0]
		}

		select {
		case <-ctx.Done():
			return errs[0]
		case <-time.After(pause):
		}
	}
}

// event sends a message to the topic.
func (h *harness) event(id string) (confirmed func()) {
	return h.send(h.broker.ToTopics(), h.topic, message.NewMessage(id, []byte("body of "+id)))
}

// subscription has a subscriber of its own.
type subscription struct {
	h          *harness
	subscriber message.Subscriber
	messages   <-chan *message.Message
	cancel     context.CancelFunc
}

// valueKey is in the context of each Subscribe.
type valueKey struct{}

// subscribe reads the topic.
func (h *harness) subscribe(c broker.SubscriberConfig) *subscription {
	h.Helper()
	return h.subscribeOn(h.broker, h.topic, c)
}

func (h *harness) subscribeOn(b broker.Broker, name string, c broker.SubscriberConfig) *subscription {
	h.Helper()
	if d, ok := b.(broker.Declarer); ok && !c.Queues {
		h.must("declare", d.Declare(h.Context(), name, b.Queue(name)))
	}

	c.Concurrency, c.CloseTimeout = max(1, c.Concurrency), cmp.Or(c.CloseTimeout, quiet)
	subscriber, err := b.Subscriber(c)
	h.must("new subscriber", err)

	ctx, cancel := context.WithCancel(context.WithValue(h.Context(), valueKey{}, name))
	h.Cleanup(func() { cancel(); _ = subscriber.Close() })
	messages, err := subscriber.Subscribe(ctx, name)
	h.must("subscribe", err)

	return &subscription{h, subscriber, messages, cancel}
}

func (s *subscription) next(what string) *message.Message {
	s.h.Helper()
	msg, open := await(s.h, what, s.messages)
	if !open {
		s.h.Fatalf("the subscription ended before %s", what)
	}

	return msg
}

// expect returns the next message, which must have this UUID.
func (s *subscription) expect(id, what string) *message.Message {
	s.h.Helper()
	msg := s.next(what)
	if msg.UUID != id {
		s.h.Fatalf("got message %q instead of %s", msg.UUID, what)
	}

	return msg
}

func (s *subscription) expectEnd() {
	s.h.Helper()
	if msg, open := await(s.h, "the end of the channel", s.messages); open {
		s.h.Fatalf("got message %q after the subscription was stopped", msg.UUID)
	}
}

func (s *subscription) close() {
	s.h.Helper()
	closed := make(chan error, 1)
	go func() { closed <- s.subscriber.Close() }()

	err, _ := await(s.h, "Close to return", closed)
	s.h.must("close the subscriber", err)
	s.expectEnd()
}

func deliveryOf(h *harness, msg *message.Message) broker.Delivery {
	h.Helper()
	d, ok := broker.DeliveryOf(msg.Context())
	if !ok {
		h.Fatalf("message %q has no Delivery: call broker.SetDelivery", msg.UUID)
	}

	return d
}

// sameAs compares a message that arrived with the one that was sent.
func (h *harness) sameAs(sent, got *message.Message) {
	h.Helper()
	if !bytes.Equal(got.Payload, sent.Payload) {
		h.Fatalf("message %q has the payload %.40q, want %.40q", got.UUID, got.Payload, sent.Payload)
	}
	for name, want := range sent.Metadata {
		if value := got.Metadata[name]; value != want {
			h.Fatalf("message %q has the metadata %s = %q, want %q", got.UUID, name, value, want)
		}
	}
}

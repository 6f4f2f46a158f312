package brokertest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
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
	start  func(h *harness) (out io.Reader, kill func()) // see startProcess
	broker broker.Broker
	topic  string
	queue  string
}

func newHarness(t testing.TB, open func(service string) broker.Broker, c Config) *harness {
	h := &harness{TB: t, config: c, open: open, start: startProcess, topic: "sekali-test." + strings.ToLower(rand.Text())}
	h.broker = h.connect("stock")
	h.queue = h.broker.Queue(h.topic)

	return h
}

func (h *harness) connect(service string) broker.Broker {
	b := h.open(service)
	h.Cleanup(func() { _ = b.Close() }) // some tests have closed it
	if c, ok := broker.As[broker.Capable](b); ok && c.Capabilities().DatabaseQueues {
		h.Fatal("the transport has no queues for retries: return the result of sqlqueue.Open")
	}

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
func (h *harness) send(p broker.Publisher, topic string, msgs ...*message.Message) (confirmed func()) {
	ctx, cancel := context.WithCancel(h.Context())
	result := make(chan error, 1)
	var sending sync.WaitGroup
	sending.Go(func() { result <- repeat(ctx, p, topic, msgs...) })
	h.Cleanup(func() { cancel(); sending.Wait() })

	return func() {
		h.Helper()
		err, _ := await(h, "the confirm of message "+msgs[0].UUID, result)
		h.must("publish message "+msgs[0].UUID, err)
	}
}

// repeat returns when all messages are confirmed, one is refused, or ctx ends.
func repeat(ctx context.Context, p broker.Publisher, topic string, msgs ...*message.Message) error {
	for {
		out := make([]*message.Message, len(msgs))
		for i, msg := range msgs {
			out[i] = msg.CopyWithContext()
			copyid.Renew(out[i])
		}
		errs := p.PublishEach(ctx, topic, out...)
		if len(errs) != len(msgs) {
			return fmt.Errorf("%d results for %d messages", len(errs), len(msgs))
		}

		var left []*message.Message
		var last error
		for i, err := range errs {
			switch broker.ResultOf(err) {
			case broker.Confirmed:
			case broker.Refused:
				return err
			default:
				left, last = append(left, msgs[i]), err
			}
		}
		if msgs = left; len(msgs) == 0 {
			return nil
		}

		select {
		case <-ctx.Done():
			return last
		case <-time.After(pause):
		}
	}
}

// numbered returns n messages with the UUIDs "name-0", "name-1" and so on.
func numbered(name string, n int) []*message.Message {
	msgs := make([]*message.Message, n)
	for i := range msgs {
		msgs[i] = message.NewMessage(name+"-"+strconv.Itoa(i), []byte(name))
	}

	return msgs
}

// event sends a message to the topic.
func (h *harness) event(id string) (confirmed func()) {
	return h.send(h.broker.ToTopics(), h.topic, message.NewMessage(id, []byte("body of "+id)))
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
	if got.UUID != sent.UUID {
		h.Fatalf("message %.40q has the UUID %q, want %q", sent.Payload, got.UUID, sent.UUID)
	}
	if !bytes.Equal(got.Payload, sent.Payload) {
		h.Fatalf("message %q has the payload %.40q, want %.40q", got.UUID, got.Payload, sent.Payload)
	}
	for name, want := range sent.Metadata {
		if value, found := got.Metadata[name]; value != want || !found {
			h.Fatalf("message %.40q has the metadata %q = %.80q (found: %t), want %.80q", sent.Payload, name, value, found, want)
		}
	}
}

package service_test

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
	"github.com/sekali-mq/sekali/router/service"
)

// sink is a publisher that keeps its messages.
type sink struct {
	fault  func(body string) error // may be nil; Close calls it without a body
	closes atomic.Int32

	mu   sync.Mutex
	msgs []*message.Message
}

func (s *sink) Publish(_ string, msgs ...*message.Message) error {
	if s.fault != nil {
		if err := s.fault(string(msgs[0].Payload)); err != nil {
			return err
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.msgs = append(s.msgs, msgs...)

	return nil
}

func (s *sink) Close() error {
	s.closes.Add(1)
	if s.fault != nil {
		return s.fault("")
	}

	return nil
}

func (s *sink) all() []*message.Message {
	s.mu.Lock()
	defer s.mu.Unlock()

	return slices.Clone(s.msgs)
}

func (s *sink) await(t *testing.T, n int) {
	t.Helper()
	until(t, "the messages are sent", func() bool { return len(s.all()) >= n })
}

func (s *sink) has(t *testing.T, want ...string) {
	t.Helper()
	var bodies []string
	for _, msg := range s.all() {
		bodies = append(bodies, string(msg.Payload))
		if name, sent := msg.Metadata[wire.HeaderSendPublisher]; sent {
			t.Errorf("the publisher's name %q was sent", name)
		}
	}
	if !slices.Equal(bodies, want) {
		t.Fatalf("sent %q, want %q", bodies, want)
	}
}

// eventIn returns a message whose UUID is its body.
func eventIn(ctx context.Context, body string) *message.Message {
	return message.NewMessageWithContext(ctx, body, []byte(body))
}

func brokerOfSink(t *testing.T, s *sink) *mill.Broker {
	host := mill.NewHost(nil, slog.New(slog.DiscardHandler))
	_, err := host.Publishers.Add("events", s)
	testkit.Must(t, err)

	return mill.NewBroker(host, nil)
}

func TestARowWaitsForAReleaseThatHasItsPublisher(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	log := new(testkit.Log)
	release := func() *service.App {
		return open(t, db, service.Watermill, service.Config{Name: "shop", Logger: log.Logger()})
	}
	publish := func(app *service.App, p message.Publisher, body string) {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return p.Publish("t", eventIn(ctx, body)) }))
	}
	var known, other, added, fallback sink

	older := release()
	toKnown := older.Publisher("known", &known)
	older.Publisher("other", &other)
	newer := release()
	newer.Publisher("default", &fallback)

	send(t, older, "t", "unnamed")
	stop := start(t, older)
	log.Line(t, "name none", "app.Publisher(", "default")
	publish(newer, newer.Publisher("added", &added), "new")
	publish(older, toKnown, "old")
	log.Line(t, "has no publisher", "app.Publisher(", "added")
	known.await(t, 1)
	stop()

	start(t, newer)()
	known.has(t, "old")
	other.has(t)
	added.has(t, "new")
	fallback.has(t, "unnamed")
}

func TestAnUnknownPublisherLeavesTheRelayReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, p := bareOutbox(t)
		msg := eventIn(t.Context(), "1")
		msg.Metadata.Set(wire.HeaderSendPublisher, "newer")
		testkit.Must(t, p.Publish("t", msg))

		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ready := make(chan error, 1)
		time.AfterFunc(30*time.Second, func() {
			ready <- o.Ready()
			cancel()
		})
		testkit.Must(t, o.Relay(ctx, port.Topics(brokerOfSink(t, new(sink)), nil)))
		testkit.Must(t, <-ready)
	})
}

// bareOutbox returns an outbox without a service, and a publisher that writes to it.
func bareOutbox(t *testing.T) (*outbox.Outbox, message.Publisher) {
	pool := sqlite(t).Pool
	testkit.Must(t, outbox.Migrate(t.Context(), pool))
	o, err := outbox.Open(t.Context(), pool, outbox.Config{Logger: slog.New(slog.DiscardHandler)})
	testkit.Must(t, err)

	return o, o.In(pool)
}

func TestAWatermillPublisherMayHangOrPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for want, fault := range map[string]func(string) error{
			"has not":  func(string) error { <-t.Context().Done(); return nil },
			"panicked": func(string) error { panic("broken") },
		} {
			b := brokerOfSink(t, &sink{fault: fault})
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			mentions(t, b.ToTopics().PublishEach(ctx, "t", eventIn(ctx, "1"))[0], want)
			cancel()
			mentions(t, b.Close(), `"events"`, want)
		}
	})
}

func TestARejectedEventIsSetAsideButAnUnavailablePartitionWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		faults := map[string]error{
			"a1": errors.New("too large"),
			"b1": &net.OpError{Op: "dial", Err: errors.New("refused")},
			"c1": errors.New("kafka server: In the middle of a leadership election"),
		}
		s := &sink{fault: func(body string) error { return faults[body] }}

		o, p := bareOutbox(t)
		for body := range strings.FieldsSeq("a1 b1 c1 a2 b2 c2 a3 b3 c3 a4") {
			msg := eventIn(t.Context(), body)
			testkit.Must(t, p.Publish(body[:1], msg))
		}

		ctx, cancel := context.WithTimeout(t.Context(), 7*time.Minute)
		defer cancel()
		testkit.Must(t, o.Relay(ctx, port.Topics(brokerOfSink(t, s), nil)))

		s.has(t, "a2", "a3", "a4")
		aside, err := o.Aside(t.Context(), 0, 10)
		if err != nil || len(aside) != 1 {
			t.Fatalf("set aside: %v, %v", aside, err)
		}
		testkit.Says(t, aside[0].Reason, "too large")
	})
}

package brokertest

import (
	"context"
	"io"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestFaultyServersFail(t *testing.T) {
	always := func(acked bool) func(bool) bool { return func(bool) bool { return acked } }
	changes := func(fn func(m message.Metadata, name, value string)) memorybroker.Faults {
		return memorybroker.Faults{Change: func(msg *message.Message, _ bool) error {
			for name, value := range msg.Copy().Metadata {
				fn(msg.Metadata, name, value)
			}
			return nil
		}}
	}
	values := func(fn func(string) string) memorybroker.Faults {
		return changes(func(m message.Metadata, name, value string) { m[name] = fn(value) })
	}
	drops := func(which func(name, value string) bool) memorybroker.Faults {
		return changes(func(m message.Metadata, name, value string) {
			if which(name, value) {
				delete(m, name)
			}
		})
	}

	const (
		killed   = "KilledConsumerLosesNothing: waited 30s"
		hostile  = "HostileMetadataArrivesOrIsRefused: "
		outage   = "RedriveSurvivesAnOutage: "
		consumer = "RestartedConsumerKeepsItsPlace: "
		server   = "RestartedServerKeepsThePlace: "
	)
	type faults = memorybroker.Faults
	for name, tt := range map[string]struct {
		faults faults
		want   string // one line for each test
	}{
		"none":                {faults{}, ""},
		"drops known copies":  {faults{DropsKnownCopies: true}, ""},
		"drops known events":  {faults{DropsKnownEvents: true}, "EventsMayShareAUUID: waited 30s"},
		"invents UUIDs":       {faults{InventsUUIDs: true}, "EmptyUUIDIsNotInvented: got message"},
		"expires nothing":     {faults{ClaimsExpiration: true}, "OnlyEventsExpire: an event was delivered"},
		"flags no redelivery": {faults{ClaimsRedeliveries: true}, "lacks Delivery.Redelivered"},
		"replaces dots": {
			faults{Escape: strings.NewReplacer(".", "_").Replace}, "SimilarNamesStayApart: ",
		},
		"drops our headers": {
			drops(func(name, _ string) bool { return wire.Ours(name) }), "CopiesReachTheirQueues: got message",
		},

		"acks at the delivery":  {faults{AcksEarly: true}, killed},
		"acks earlier messages": {faults{AcksEarlierOnes: true}, killed},
		"acks after its timeout": {
			faults{AcksAfter: 2 * time.Second},
			"PausedConsumerNacks: waited 30s\nPausedConsumerIsClosed: waited 30s\nPausedConsumerIsKilled: waited 30s",
		},
		"begins anew after a close":     {faults{AtClose: always(false)}, consumer + "60 of 60 acked messages came again"},
		"skips to the end at a close":   {faults{AtClose: always(true)}, consumer + "waited 30s"},
		"loses acks in a restart":       {faults{AtRestart: always(false)}, server + "60 of 60 acked messages came again"},
		"loses messages in a restart":   {faults{AtRestart: always(true)}, server + "waited 30s"},
		"confirms in an outage":         {faults{InOutage: func(error) error { return nil }}, outage + "waited 30s"},
		"refuses in an outage":          {faults{InOutage: func(error) error { return broker.ErrNoRoute }}, outage + "an outage is a refusal"},
		"sends later what was not sent": {faults{Buffers: true}, "was not sent, and has arrived"},
		"is always ready":               {faults{AlwaysReady: true}, outage + "Ready did not report the outage"},
		"publishers give up":            {faults{PublishersGiveUp: true}, outage + "the publishers did not recover"},
		"subscribers give up":           {faults{SubscribersGiveUp: true}, outage + "waited 30s"},

		"trims values":       {values(strings.TrimSpace), hostile},
		"repairs UTF-8":      {values(func(v string) string { return strings.ToValidUTF8(v, "?") }), hostile},
		"ends values at NUL": {values(func(v string) string { return strings.Split(v, "\x00")[0] }), hostile},
		"cuts long values":   {values(func(v string) string { return v[:min(len(v), 64<<10)] }), hostile},
		"drops empty values": {drops(func(_, value string) bool { return value == "" }), hostile},
		"drops its own name": {drops(func(name, _ string) bool { return name == "destination" }), hostile},
		"ignores case":       {changes(func(m message.Metadata, name, value string) { m[strings.ToUpper(name)] = value + "!" }), hostile},
		"refuses our history": {faults{Change: func(msg *message.Message, _ bool) error {
			if strings.Contains(msg.Metadata[wire.HeaderHistory], "\n") {
				return broker.Refused.Errorf("a line end")
			}
			return nil
		}}, "its retry is refused"},
	} {
		t.Run(name, func(t *testing.T) {
			got := failures(t, func(t testing.TB) *harness { return onServer(t, memorybroker.New(tt.faults)) })
			for want := range strings.SplitSeq(tt.want, "\n") {
				if !strings.Contains(got, want) || want == "" && got != "" {
					t.Errorf("the suite reports:\n%swant: %s", got, want)
				}
			}
		})
	}
}

// onServer runs consumers as goroutines, because another process cannot reach the server.
func onServer(t testing.TB, server *memorybroker.Server) *harness {
	h := newHarness(t, func(service string) broker.Broker { return server.Connect(service) },
		Config{Address: "memory", AckTimeout: 2 * time.Second, Stop: server.Stop, Start: server.Start})

	h.start = func(h *harness) (io.Reader, func()) {
		b := server.Connect("stock")
		sub := h.subscribeOn(b, h.topic, broker.SubscriberConfig{Concurrency: concurrency})
		reader, writer := io.Pipe()
		go func() {
			consume(sub, writer, nil)
			_ = writer.Close()
		}()

		return reader, b.Kill
	}

	return h
}

// The same with a real process: what it has acked too early is lost with it.
func TestRealKillFindsEarlyAcks(t *testing.T) {
	c := Config{Address: ParentAddress(), Timeout: 3 * time.Second}
	if c.Address == "" {
		c.Address = testkit.NewVirtualHost(t)
	}
	open := func(string) broker.Broker {
		conn, err := rabbit.NewConnection(c.Address, rabbit.ConnectionConfig{Logger: slog.New(slog.DiscardHandler)})
		testkit.Must(t, err)
		b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{QueueType: "classic"}})
		testkit.Must(t, err)

		return acksEarly{b}
	}

	var got strings.Builder
	var running sync.WaitGroup
	running.Go(func() {
		h := newHarness(recorder{t, "kill", &got}, open, c)
		h.config.Timeout = time.Minute
		h.start = func(h *harness) (io.Reader, func()) {
			out, kill := startProcess(h)
			return out, func() { kill(); h.config.Timeout = c.Timeout }
		}
		killedConsumerLosesNothing(h)
	})
	running.Wait()
	testkit.Says(t, got.String(), "what the killed consumer had not acked", "are lost")
}

// acksEarly acks each message before it delivers it.
type acksEarly struct{ broker.Broker }

func (b acksEarly) Unwrap() broker.Broker { return b.Broker }

func (b acksEarly) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	sub, err := b.Broker.Subscriber(c)
	return earlySubscriber{sub}, err
}

type earlySubscriber struct{ message.Subscriber }

func (s earlySubscriber) Subscribe(ctx context.Context, topic string) (<-chan *message.Message, error) {
	in, err := s.Subscriber.Subscribe(ctx, topic)
	if err != nil {
		return nil, err
	}

	out := make(chan *message.Message, backlog)
	go func() {
		defer close(out)
		for msg := range in {
			out <- msg.CopyWithContext()
			msg.Ack()
		}
	}()

	return out, nil
}

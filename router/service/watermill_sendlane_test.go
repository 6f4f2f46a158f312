package service_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/internal/mill"
	"github.com/sekali-mq/sekali/router/service"
)

// laneOfBody reads bodies of the form lane/number.
func laneOfBody(_ string, msg *message.Message) string {
	body := string(msg.Payload)
	return body[:strings.IndexByte(body, '/')] // a test needs the panic
}

// relayInLanes publishes bodies, and runs a relay for a while. It needs a synctest bubble.
func relayInLanes(t *testing.T, s *sink, runs time.Duration, bodies ...string) *outbox.Outbox {
	o, p := bareOutbox(t)
	var msgs []*message.Message
	for _, body := range bodies {
		msgs = append(msgs, eventIn(t.Context(), body))
	}
	testkit.Must(t, p.Publish("t", msgs...))

	host := mill.NewHost(nil, slog.New(slog.DiscardHandler))
	host.Publishers.Lane = laneOfBody
	_, err := host.Publishers.Add("events", s)
	testkit.Must(t, err)

	ctx, cancel := context.WithTimeout(t.Context(), runs)
	defer cancel()
	testkit.Must(t, o.Relay(ctx, port.Topics(mill.NewBroker(host, nil), nil)))

	return o
}

func TestSendLaneSendsDifferentLanesSideBySide(t *testing.T) {
	t.Parallel()
	s := new(sink)
	s.fault = func(body string) error {
		if body == "a/2" {
			testkit.Poll(testkit.Patience, func() bool { return len(s.all()) > 2 })
		}
		return nil
	}
	app := open(t, sqlite(t), service.Watermill, service.Config{Name: "shop", SendLane: laneOfBody})
	p := app.Publisher("events", s)
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		// The relay's first event of a topic goes alone, and so does the first event of each page.
		return p.Publish("t", eventIn(ctx, "a/0"), eventIn(ctx, "a/1"), eventIn(ctx, "a/2"), eventIn(ctx, "a/3"), eventIn(ctx, "b/1"))
	}))

	defer start(t, app)()
	s.await(t, 5)
	s.has(t, "a/0", "a/1", "b/1", "a/2", "a/3")
}

func TestSendLaneKeepsEachLaneInOrderThroughFailures(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var bodies []string
		var failures sync.Map
		for n := range 400 {
			bodies = append(bodies, fmt.Sprintf("%d/%03d", n%20, n))
			if n%37 == 5 {
				failures.Store(bodies[n], true)
			}
		}
		s := &sink{fault: func(body string) error {
			time.Sleep(rand.N(20 * time.Millisecond))
			if _, fails := failures.LoadAndDelete(body); fails {
				return io.EOF
			}
			return nil
		}}
		relayInLanes(t, s, 90*time.Second, bodies...)

		lanes := make(map[string][]string)
		for _, msg := range s.all() {
			lanes[laneOfBody("", msg)] = append(lanes[laneOfBody("", msg)], string(msg.Payload))
		}
		for n := range 20 {
			if sent := lanes[fmt.Sprint(n)]; len(sent) != 20 || !slices.IsSorted(sent) {
				t.Errorf("lane %d was sent as %q", n, sent)
			}
		}
	})
}

func TestSendLaneLetsARejectedEventBeSetAside(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := &sink{fault: func(body string) error {
			time.Sleep(time.Millisecond)
			return map[string]error{"a/1": errors.New("too large")}[body]
		}}
		o := relayInLanes(t, s, 7*time.Minute, "a/1", "b/1", "c/1", "d/1")

		s.has(t, "b/1", "c/1", "d/1")
		if n, err := o.CountAside(t.Context()); n != 1 {
			t.Errorf("%d events were set aside (%v)", n, err)
		}
	})
}

func TestSendLaneMayPanic(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := new(sink)
		relayInLanes(t, s, time.Second, "a/1", "b/1", "no lane", "a/2")
		s.has(t, "a/1", "b/1", "no lane", "a/2")
	})
}

func TestSendLaneNeedsWatermill(t *testing.T) {
	t.Parallel()
	config := service.Config{Name: "shop", Migrate: true, Keep: service.Day, SendLane: laneOfBody}
	_, err := service.Open(t.Context(), sqlite(t), service.InProcess, config)
	mentions(t, err, "SendLane", "service.Watermill")
}

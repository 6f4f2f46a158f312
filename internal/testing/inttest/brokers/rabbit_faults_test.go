package brokers

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// throughProxy returns a connection through a proxy that can break the network. options are
// parameters of the URL.
func throughProxy(t *testing.T, options string, c rabbit.ConnectionConfig) (*rabbit.Connection, *faultproxy.Proxy) {
	t.Helper()
	u, err := url.Parse(testkit.NewVirtualHost(t))
	if err != nil {
		t.Fatal(err)
	}
	proxy := faultproxy.New(t, u.Host)
	u.Host, u.RawQuery = proxy.Addr(), options
	conn, err := rabbit.NewConnection(u.String(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn, proxy
}

// The network cuts connections again and again. Every confirmed message arrives.
func TestNothingIsLostWhenConnectionsAreCut(t *testing.T) {
	t.Parallel()
	conn, proxy := throughProxy(t, "", rabbit.ConnectionConfig{ReconnectMax: 200 * time.Millisecond})
	topology := &rabbit.Topology{}
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 16, Topology: topology, CloseTimeout: 5 * time.Second})
	testkit.Must(t, err)
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	q := testkit.Name(t)
	msgs, err := sub.Subscribe(context.Background(), q)
	testkit.Must(t, err)

	var mu sync.Mutex
	got := map[string]int{}
	var handlers sync.WaitGroup
	handlers.Go(func() {
		for m := range msgs {
			mu.Lock()
			got[m.UUID]++
			mu.Unlock()
			m.Ack()
		}
	})
	sent, unknown := 0, 0
	for round := range testkit.Size(12, 48) {
		batch := make([]*message.Message, 50)
		for i := range batch {
			batch[i] = message.NewMessage(fmt.Sprint(sent+i), []byte("x"))
		}
		sent += len(batch)
		for try := 0; len(batch) > 0; try++ {
			done := make(chan []error, 1)
			go func() { done <- pub.PublishEach(context.Background(), q, batch...) }()
			if round%4 == 0 && try == 0 {
				proxy.Cut()
			}
			var again []*message.Message
			for i, err := range <-done {
				if err == nil {
					continue
				}
				heldBehind := len(again) > 0 && errors.Is(err, rabbit.ErrNotSent)
				if errors.Is(err, rabbit.ErrUnknown) {
					unknown++
				} else if !heldBehind {
					t.Fatalf("got %v", err)
				}
				again = append(again, batch[i])
			}
			batch = again
		}
	}
	deadline := time.After(2 * time.Minute)
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		mu.Lock()
		n, copies := len(got), -len(got)
		for _, k := range got {
			copies += k
		}
		mu.Unlock()
		if n == sent {
			t.Logf("%d messages, %d publishes of unknown outcome, %d copies, %+v", sent, unknown, copies, sub.Stats())
			break
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("%d of %d confirmed messages arrived", n, sent)
		}
	}
	testkit.Must(t, sub.Close())
	handlers.Wait()
	testkit.Must(t, pub.Close())
}

// The network drops everything without an error. Heartbeats find that out, and Publish and Close do not
// wait for them.
func TestNetworkDropsEverything(t *testing.T) {
	t.Parallel()
	for _, heartbeat := range []string{"2", "60"} {
		t.Run("heartbeat="+heartbeat, func(t *testing.T) {
			t.Parallel()
			var lost atomic.Int64
			conn, proxy := throughProxy(t, "heartbeat="+heartbeat, rabbit.ConnectionConfig{OnState: func(c rabbit.StateChange) {
				if c.State == rabbit.Disconnected && c.Direction == rabbit.Consume {
					lost.Add(1)
				}
			}})
			defer proxy.Heal()
			q := testkit.Name(t)
			topology := &rabbit.Topology{}
			sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: topology, CloseTimeout: time.Second})
			testkit.Must(t, err)
			pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Timeout: time.Second})
			testkit.Must(t, err)
			_, err = sub.Subscribe(context.Background(), q)
			testkit.Must(t, err)
			testkit.Until(t, "an open channel", func() bool { return pub.Publish(q, message.NewMessage("1", nil)) == nil })

			before := lost.Load()
			proxy.BlackHole()
			if heartbeat == "2" {
				testkit.Until(t, "heartbeats that end the connection", func() bool { return lost.Load() > before })
			} else if err := pub.Publish(q, message.NewMessage("2", nil)); !errors.Is(err, rabbit.ErrUnknown) {
				t.Errorf("publish without a network: %v", err)
			}
			testkit.Must(t, sub.Close())
			_ = pub.Close()
			testkit.Must(t, conn.Close())
			if heartbeat == "60" && lost.Load() > before {
				t.Error("Publish or Close waited for the heartbeats")
			}
		})
	}
}

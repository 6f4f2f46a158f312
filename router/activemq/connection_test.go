package activemq_test

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestNewRefusesWithTheFixAndWithoutThePassword(t *testing.T) {
	for _, c := range []struct {
		url, says string
		config    activemq.Config
	}{
		{url: "tcp://u:secret@mq:61616", says: "STOMP connector"},
		{url: "failover:(stomp://u:secret@mq)", says: "stomp://user"},
		{url: "stomp://u:secret#1@mq", says: "percent-encode"},
		{url: "stomp://u:1/secret@mq", says: "percent-encode"},
		{url: "stomp://u:secret@mq?timeout=1", says: "only dlq"},
		{url: "stomp://u:secret@mq?groups=yes", says: "groups=true"},
		{url: "stomp://u:secret@mq?dlq=DLQ.>", says: "DLQ.*"},
		{url: "stomp://u:secret@a/x,stomp://u:secret@b/y", says: "make those equal"},
		{url: "stomp://u:secret@mq", says: "stomp+ssl://", config: activemq.Config{TLS: &tls.Config{MinVersion: tls.VersionTLS13}}},
		{url: "stomp://u:secret@mq", says: "Timeout", config: activemq.Config{Timeout: 15}},
		{url: "stomp://u:secret@mq", says: "MaxMessageSize", config: activemq.Config{MaxMessageSize: -1}},
	} {
		if _, err := activemq.New(c.url, c.config); err == nil || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v, want %q", c.url, err, c.says)
		}
	}
}

// They are stored with claims and letters.
func TestNamesNeverChange(t *testing.T) {
	b := connect(t, "stomp://mq/orders", activemq.Config{Service: "a.b c", PubSub: true})
	queue := b.Queue("placed")
	got := strings.Join(append([]string{b.Name(), queue, b.Queue("VirtualTopic.placed")}, b.DeadLetterQueues("q")...), " ")
	want := "activemq:orders Consumer.a%2Eb+c.VirtualTopic.placed Consumer.a%2Eb+c.VirtualTopic.placed q.dlq ActiveMQ.DLQ?from=q"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func roundTrip(t *testing.T, b broker.Broker) {
	t.Helper()
	queue := testkit.Name(t)
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	testkit.Must(t, publish(t, b, queue, message.NewMessage("1", nil)))
	if got := next(); got.UUID != "1" {
		t.Errorf("got message %q", got.UUID)
	}
}

// withHost returns the shared broker's URL with other hosts, and its own.
func withHost(t *testing.T, hosts func(own string) string) string {
	t.Helper()
	u, err := url.Parse(testkit.ActiveMQURL(t))
	testkit.Must(t, err)

	return strings.Replace(u.String(), u.Host, hosts(u.Host), 1)
}

func TestTLS(t *testing.T) {
	t.Parallel()
	roundTrip(t, connect(t, testkit.ActiveMQTLSURL(t), activemq.Config{TLS: testkit.ActiveMQTLS(t)}))
}

func TestANodeThatIsDownIsPassedOver(t *testing.T) {
	t.Parallel()
	roundTrip(t, connect(t, withHost(t, func(own string) string { return testkit.ClosedAddress(t) + "," + own }), activemq.Config{}))
}

// listen serves connections until the test ends.
func listen(t *testing.T, serve func(net.Conn)) (address string) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	testkit.Must(t, err)

	var serving sync.WaitGroup
	t.Cleanup(func() { listener.Close(); serving.Wait() })
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			context.AfterFunc(t.Context(), func() { conn.Close() })
			serving.Go(func() { serve(conn) })
		}
	})

	return listener.Addr().String()
}

func TestAStartThatCannotWorkIsRefusedAtOnce(t *testing.T) {
	t.Parallel()
	shared := testkit.ActiveMQURL(t)
	artemis := listen(t, func(conn net.Conn) {
		_, _ = io.WriteString(conn, "CONNECTED\nversion:1.2\nserver:ActiveMQ-Artemis/2.40.0\n\n\x00\n")
	})

	for _, c := range []struct {
		url, name, says string
		queues          bool
	}{
		{url: strings.Replace(shared, "@", "wrong@", 1), name: "orders", says: "password is invalid"},
		{url: testkit.ActiveMQTLSURL(t), name: "orders", says: "cacertfile=FILE"},
		{url: "stomp://" + artemis, name: "orders", says: "only ActiveMQ Classic"},
		{url: shared, name: "forbidden.orders", says: "not authorized"},
		{url: shared, name: "forbidden.DLQ?from=orders", says: "parameter dlq", queues: true},
		{url: shared, name: "orders.>", says: "wildcards"},
		{url: shared, name: "/topic/orders", says: "VirtualTopic.orders"},
		{url: shared, name: "VirtualTopic.orders", says: "Config.Service"},
	} {
		_, err := trySubscribe(t, connect(t, c.url, activemq.Config{}), c.name, broker.SubscriberConfig{Queues: c.queues, StartTimeout: time.Hour})
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", c.name, err, c.says)
		}
	}
}

// gate is a network that can lose all packets.
type gate struct {
	io.Writer

	shut  *atomic.Bool
	beats *atomic.Int64
}

func (g gate) Write(p []byte) (int, error) {
	if g.shut.Load() {
		return len(p), nil
	}
	if string(p) == "\n" {
		g.beats.Add(1)
	}

	return g.Writer.Write(p)
}

// The broker sends no heartbeats while it converts an answer, and its first conversion can take seconds.
func TestSilenceIsATimeoutAndNoMissingPermission(t *testing.T) {
	t.Parallel()
	for name, greeting := range map[string]string{
		"before the login": "",
		"with heartbeats":  "CONNECTED\nversion:1.2\nserver:ActiveMQ/5.18.0\nheart-beat:100,100\n\n\x00\n",
		"without them":     "CONNECTED\nversion:1.2\nserver:ActiveMQ/5.18.0\n\n\x00\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			silent := listen(t, func(conn net.Conn) { _, _ = io.WriteString(conn, greeting) })
			b := connect(t, "stomp://"+silent, activemq.Config{Timeout: time.Second})

			_, err := b.Count(t.Context(), "orders")
			cause, ok := errors.AsType[net.Error](err)
			if !ok || !cause.Timeout() || strings.Contains(err.Error(), "XStream") {
				t.Errorf("got %v, want only a timeout", err)
			}
		})
	}
}

func TestHeartbeatsKeepAnIdleConnectionAndFindADeadOne(t *testing.T) {
	t.Parallel()
	var shut atomic.Bool
	var ours, theirs atomic.Int64
	through := withHost(t, func(own string) string {
		return listen(t, func(client net.Conn) {
			server, err := new(net.Dialer).DialContext(t.Context(), "tcp", own)
			if err != nil {
				return
			}
			defer server.Close()
			go func() { _, _ = io.Copy(gate{client, &shut, &theirs}, server) }()
			_, _ = io.Copy(gate{server, &shut, &ours}, client)
		})
	})

	log, queue := new(testkit.Log), testkit.Name(t)
	b := connect(t, through, activemq.Config{Timeout: 3 * time.Second, Logger: log.Logger()})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	testkit.Until(t, "both sides have sent heartbeats for longer than the timeout", func() bool { return min(ours.Load(), theirs.Load()) > 3 })
	testkit.Must(t, b.Ready())

	shut.Store(true)
	log.Line(t, "no heartbeat for 3s")
	testkit.Until(t, "Ready reports it", func() bool { return b.Ready() != nil })

	shut.Store(false)
	testkit.Must(t, publish(t, connect(t, testkit.ActiveMQURL(t), activemq.Config{}), queue, message.NewMessage("1", nil)))
	next()
	testkit.Until(t, "it is ready again", func() bool { return b.Ready() == nil })
}

func refusedAtOnce(t *testing.T, wrong string, says ...string) {
	t.Helper()
	_, rest, _ := strings.Cut(wrong, "://")
	retry, err := connect(t, "stomp://"+rest, activemq.Config{}).Connect(t.Context())
	for _, words := range says {
		if retry || err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("retry is %t after %v, want %q", retry, err, words)
		}
	}
}

func TestTheOpenWirePortIsRefusedWithTheURLToUse(t *testing.T) {
	onBothVersions(t, func(t *testing.T, on server) {
		refusedAtOnce(t, testkit.GreetingFirst(t, on.openWire), "OpenWire", "stomp://", ":61613")
	})
}

// That is what a broker does while it restarts, and at times an OpenWire connector.
func TestAServerThatHangsUpIsTriedAgainWithTheURLToCheck(t *testing.T) {
	t.Parallel()
	silent := listen(t, func(conn net.Conn) { _, _ = conn.Read(make([]byte, 1)); conn.Close() })

	retry, err := connect(t, "stomp://"+silent, activemq.Config{}).Connect(t.Context())
	if !retry || err == nil {
		t.Fatalf("retry is %t after %v", retry, err)
	}
	testkit.Says(t, err.Error(), "if this lasts", "stomp://127.0.0.1:61613")
}

func TestArtemisIsRefusedWithTheURLToUse(t *testing.T) {
	t.Parallel()
	refusedAtOnce(t, testkit.ArtemisURL(t), "use artemis://", "router/artemis")
}

func TestStatisticsComeThroughATransformation(t *testing.T) {
	t.Parallel()
	sent := new(testkit.Log)
	through := withHost(t, func(own string) string {
		return listen(t, func(client net.Conn) {
			if server, err := new(net.Dialer).DialContext(t.Context(), "tcp", own); err == nil {
				defer server.Close()
				go func() { _, _ = io.Copy(client, server) }()
				_, _ = io.Copy(io.MultiWriter(sent, server), client)
			}
		})
	})

	_, err := connect(t, through, activemq.Config{}).Count(t.Context(), "orders")
	if err != nil || !strings.Contains(sent.String(), "transformation:") {
		t.Errorf("the broker builds an XStream for each answer (%v)", err)
	}
}

package artemis_test

import (
	"cmp"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/Azure/go-amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/artemis"
)

// patience limits a wait that fails a test.
const patience = testkit.Patience

func connect(t *testing.T, url string, c artemis.Config) *artemis.Transport {
	t.Helper()
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	b, err := artemis.NewTransport(url, c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = b.Close() })

	return b
}

func trySubscribe(
	t *testing.T, b broker.Broker, name string, c broker.SubscriberConfig,
) (<-chan *message.Message, error) {
	t.Helper()
	c.CloseTimeout = 10 * time.Millisecond
	sub, err := b.Subscriber(c)
	testkit.Must(t, err)
	t.Cleanup(func() { _ = sub.Close() })

	return sub.Subscribe(t.Context(), name)
}

// subscribe returns the function that takes and acknowledges the next message.
func subscribe(t *testing.T, b broker.Broker, name string, c broker.SubscriberConfig) (next func() *message.Message) {
	t.Helper()
	messages, err := trySubscribe(t, b, name, c)
	testkit.Must(t, err)

	return func() *message.Message {
		t.Helper()
		select {
		case msg := <-messages:
			msg.Ack()
			return msg
		case <-time.After(patience):
			t.Fatalf("no message came from %q", name)
			return nil
		}
	}
}

func publish(t *testing.T, b broker.Broker, topic string, msgs ...*message.Message) error {
	t.Helper()
	return errors.Join(b.ToTopics().PublishEach(t.Context(), topic, msgs...)...)
}

func waitForCount(t *testing.T, b broker.Counter, queue string, want int) {
	t.Helper()
	testkit.Until(t, "the count of "+queue+" is right", func() bool {
		count, err := b.Count(t.Context(), queue)
		return err == nil && count.Waiting == want
	})
}

// wantError checks the kind of an error, unless that is nil, and its words.
func wantError(t *testing.T, err, kind error, words ...string) {
	t.Helper()
	if err == nil || kind != nil && !errors.Is(err, kind) {
		t.Fatalf("the error is %v, want %v with %q", err, kind, words)
	}
	testkit.Says(t, err.Error(), words...)
}

// event takes its metadata as pairs of name and value.
func event(id string, metadata ...string) *message.Message {
	msg := message.NewMessage(id, []byte(id))
	for pair := range slices.Chunk(metadata, 2) {
		msg.Metadata[pair[0]] = pair[1]
	}

	return msg
}

// foreign opens a session of an AMQP client without Sekali. crash ends it as the death of its process would.
func foreign(t *testing.T, address string) (session *amqp.Session, crash func()) {
	t.Helper()
	u, _ := url.Parse(address)
	password, _ := u.User.Password()
	socket, err := net.Dial("tcp", u.Host)
	testkit.Must(t, err)
	login := amqp.SASLTypePlain(u.User.Username(), password)
	conn, err := amqp.NewConn(t.Context(), socket, &amqp.ConnOptions{SASLType: login})
	testkit.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	session, err = conn.NewSession(t.Context(), nil)
	testkit.Must(t, err)

	return session, func() { failConnection(t, address, socket) }
}

// failConnection ends a connection in the broker, which counts its deliveries more often than after a closed socket.
func failConnection(t *testing.T, address string, socket net.Conn) {
	testkit.ManageArtemis(t, address, "broker", "closeConnectionsForAddress", socket.LocalAddr().String())
}

// forward returns a URL whose connections lead to the broker. relay passes the broker's bytes to the client, and the
// connection ends when it returns.
func forward(t *testing.T, address string, relay func(client, server net.Conn)) string {
	u, _ := url.Parse(address)
	upstream := u.Host
	u.Host = serve(t, func(client net.Conn) {
		server, err := net.Dial("tcp", upstream)
		if err != nil {
			return
		}
		defer server.Close()

		go func() { io.Copy(server, client); server.Close() }()
		relay(client, server)
	})

	return u.String()
}

// serve runs handle for each connection to the address that it returns.
func serve(t *testing.T, handle func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testkit.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() { handle(conn); conn.Close() }()
		}
	}()

	return listener.Addr().String()
}

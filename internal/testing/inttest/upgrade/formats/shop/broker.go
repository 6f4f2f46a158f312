package shop

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The queues, and the virtual host in which they were recorded.
const (
	Orders      = "orders"
	Retries     = "orders.retry.1h"
	Dead        = "orders.dlq"
	VirtualHost = "shop"
)

// RetryDelay is the only delay of the programs. Their retries wait until they are recorded.
const RetryDelay = time.Hour

// RetryQueue is where the retries of a queue waited in the releases that had retry queues.
func RetryQueue(queue string) string { return wire.RetryQueue(queue, RetryDelay) }

// Connect declares the queues in a new virtual host, which the service knows by the given name.
func (s *Shop) Connect(virtualHost string) {
	t := s.t
	t.Helper()
	s.URL = alias(t, testkit.NewVirtualHost(t), virtualHost)

	raw, err := amqp.Dial(s.URL)
	Must(t, err)
	t.Cleanup(func() { raw.Close() })
	s.Channel, err = raw.Channel()
	Must(t, err)
	Must(t, s.Channel.Confirm(false))

	s.conn, err = rabbit.NewConnection(s.URL, rabbit.ConnectionConfig{})
	Must(t, err)
	t.Cleanup(func() { s.conn.Close() })
	s.Publisher, err = rabbit.NewPublisher(s.conn, rabbit.PublisherConfig{})
	Must(t, err)
	t.Cleanup(func() { s.Publisher.Close() })

	s.DeclareQueues(Orders)
}

// DeclareQueues creates work queues as the recorded releases left them: each has a retry queue and a dead letter queue.
func (s *Shop) DeclareQueues(queues ...string) {
	s.t.Helper()
	for _, queue := range queues {
		dead := rabbit.DeadLetterQueue(queue)
		s.declareClassic(dead, amqp.Table{})
		s.declareClassic(queue, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": dead})
		s.declareClassic(RetryQueue(queue), amqp.Table{
			"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue, "x-message-ttl": RetryDelay.Milliseconds(),
		})
	}
}

func (s *Shop) declareClassic(queue string, args amqp.Table) {
	s.t.Helper()
	args["x-queue-type"] = "classic"
	_, err := s.Channel.QueueDeclare(queue, true, false, false, false, args)
	Must(s.t, err)
}

// Publish returns when the queue has the message.
func (s *Shop) Publish(queue string, p amqp.Publishing) {
	s.t.Helper()
	confirm, err := s.Channel.PublishWithDeferredConfirm("", queue, false, false, p)
	Must(s.t, err)
	if !confirm.Wait() {
		s.t.Fatalf("queue %q refused %v", queue, p.Headers)
	}
}

// Send publishes the orders with these names, as their producer does.
func (s *Shop) Send(names ...string) {
	s.t.Helper()
	for _, name := range names {
		s.Publish(Orders, Order(name))
	}
}

// Take empties a queue.
func (s *Shop) Take(queue string) (all []amqp.Publishing) {
	s.t.Helper()
	for {
		d, ok, err := s.Channel.Get(queue, true)
		Must(s.t, err)
		if !ok {
			return all
		}
		all = append(all, amqp.Publishing{
			Headers: d.Headers, ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, Priority: d.Priority,
			DeliveryMode: d.DeliveryMode, CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, Expiration: d.Expiration,
			MessageId: d.MessageId, Timestamp: d.Timestamp, Type: d.Type, UserId: d.UserId, AppId: d.AppId, Body: d.Body,
		})
	}
}

// Depth counts the messages that are ready in a queue.
func (s *Shop) Depth(queue string) int {
	s.t.Helper()
	q, err := s.Channel.QueueDeclarePassive(queue, true, false, false, false, nil)
	Must(s.t, err)
	return q.Messages
}

// Await waits for a state of a server that sends no signal.
func Await(t testing.TB, what string, reached func() bool) {
	t.Helper()
	testkit.Until(t, what, reached)
}

// alias returns a URL under which the test's own virtual host has another name. The name is part of stored hashes, so
// it must be that of the recording, but tests that share a broker cannot share a virtual host.
func alias(t testing.TB, own, name string) string {
	t.Helper()
	u, err := url.Parse(own)
	Must(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	Must(t, err)
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client, u.Host, u.Path[1:])
		}
	}()
	return "amqp://" + u.User.String() + "@" + listener.Addr().String() + "/" + url.PathEscape(name)
}

// forward passes a connection on, and replaces the virtual host in its connection.open.
func forward(client net.Conn, address, virtualHost string) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		io.Copy(client, server)
		client.Close()
	}()

	io.CopyN(server, client, 8) // protocol header
	open := []byte{0, 10, 0, 40}
	for opened := false; !opened; {
		header := make([]byte, 7) // type, channel, size
		if _, err := io.ReadFull(client, header); err != nil {
			return
		}
		rest := make([]byte, binary.BigEndian.Uint32(header[3:])+1)
		if _, err := io.ReadFull(client, rest); err != nil {
			return
		}

		if opened = bytes.HasPrefix(rest, open); opened {
			rest = slices.Concat(open, []byte{byte(len(virtualHost))}, []byte(virtualHost), rest[5+int(rest[4]):])
			binary.BigEndian.PutUint32(header[3:], uint32(len(rest)-1))
		}
		server.Write(slices.Concat(header, rest))
	}
	io.Copy(server, client)
}

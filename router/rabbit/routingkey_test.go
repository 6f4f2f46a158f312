package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func redriveWithKey(t *testing.T, id int, key string) *message.Message {
	t.Helper()
	msg := message.NewMessageWithContext(letter.Resend{KeepRoutingKey: true}.In(t.Context()), "", []byte("same"))
	msg.Metadata[wire.HeaderRedrive] = fmt.Sprint(id)
	msg.Metadata[wire.HeaderRoutingKey] = key

	return msg
}

func TestAUserWhoMayNotDeclareRedrivesThroughAnExistingExchange(t *testing.T) {
	t.Parallel()
	const exchange = "orders.sekali-redrive"
	vhost := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, vhost)
	testkit.Declare(t, ch, nil, "orders")
	conn, err := rabbit.NewConnection(testkit.NewUser(t, vhost, "^$", `^amq\.default$|^orders($|\.)`, "^$"), rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer pub.Close()
	redrive := func(want error) {
		t.Helper()
		err := pub.ToQueues().PublishEach(t.Context(), "orders", redriveWithKey(t, 1, "order.paid"))[0]
		if !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}

	redrive(rabbit.ErrRefused)
	testkit.Must(t, ch.ExchangeDeclare(exchange, amqp.ExchangeFanout, true, true, false, false, nil))
	redrive(rabbit.ErrUnroutable)
	testkit.Must(t, ch.QueueBind("orders", "", exchange, false, nil))
	redrive(nil)
	if d := testkit.Take(t, ch, "orders"); d.Exchange != exchange || d.RoutingKey != "order.paid" {
		t.Errorf("it came from exchange %q with the routing key %q", d.Exchange, d.RoutingKey)
	}
}

func TestTheRedriveExchangeOfALongNameFitsAMQP(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("q", 254)
	if a, b := wire.RedriveExchange(long+"a"), wire.RedriveExchange(long+"b"); a == b || len(a) > 255 {
		t.Errorf("got %q and %q", a, b)
	}
}

func TestRedrivesWithTheirFirstKeyAreRefusedIfTheirQueueIsMissing(t *testing.T) {
	t.Parallel()
	conn, err := rabbit.NewConnection(testkit.NewVirtualHost(t), rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer pub.Close()

	var alike []*message.Message
	for i := range 20 {
		alike = append(alike, redriveWithKey(t, i+1, "order.paid"))
	}
	for i, err := range pub.ToQueues().PublishEach(t.Context(), "orders", alike...) {
		if !errors.Is(err, rabbit.ErrUnroutable) {
			t.Errorf("message %d: %v", i, err)
		}
	}
}

func TestAStoppingCollectorGetsItsLettersInOrder(t *testing.T) {
	t.Parallel()
	const n = 50
	r := newRig(t)
	q := r.queue(nil)
	for i := range n {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	letters, err := r.subscriber(rabbit.SubscriberConfig{Prefetch: n}).Subscribe(ctx, q)
	r.must(err)

	next := 0
	for msg := range letters {
		if next == 0 {
			letter.ReturnsOf(msg.Context()).Collected()
			r.wantReady(q, 0) // all are prefetched
			stop()
		}
		if msg.UUID != fmt.Sprint(next) {
			t.Errorf("letter %d is %s", next, msg.UUID)
		}
		next++
		msg.Ack()
	}
}

package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestRedrivesWithTheirFirstKeyAreRefusedIfTheirQueueIsMissing(t *testing.T) {
	t.Parallel()
	conn, err := rabbit.NewConnection(testkit.NewVirtualHost(t), rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer pub.Close()

	var alike []*message.Message // only their headers tell the returned messages apart
	for i := range 20 {
		msg := message.NewMessageWithContext(letter.Resend{KeepRoutingKey: true}.In(t.Context()), "", []byte("same"))
		msg.Metadata[wire.HeaderRedrive] = fmt.Sprint(i + 1)
		msg.Metadata[wire.HeaderRoutingKey] = "order.paid"
		alike = append(alike, msg)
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

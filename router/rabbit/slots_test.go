package rabbit_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// When the channel dies, waits end. The context of a running handler does not.
func TestWaitsEndWithTheirChannel(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	r.send(q, amqp.Publishing{MessageId: "m"})
	sub := r.subscriber(rabbit.SubscriberConfig{})
	msgs := r.subscribe(sub, q)
	msg := r.receive(msgs)
	waiting, cancel := letter.UntilStopping(msg.Context())
	defer cancel()
	r.cut(rabbit.Consume)
	select {
	case <-waiting.Done():
	case <-time.After(patience):
		t.Fatal("the wait did not end with its channel")
	}
	if msg.Context().Err() != nil {
		t.Error("the handler's own context ended")
	}
	msg.Nack()
	again := r.receive(msgs)
	waiting, cancel = letter.UntilStopping(again.Context())
	defer cancel()
	if waiting.Err() != nil {
		t.Error("the wait of the next delivery has ended, too")
	}
	again.Ack()
}

// A producer can set x-delivery-count itself. That must not slow down the start.
func TestDeliveryCountOfAProducerIsIgnored(t *testing.T) {
	t.Parallel()
	const n = 6
	r := newRig(t)
	q := r.queue(nil)
	for i := range n {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i), Headers: amqp.Table{"x-delivery-count": int64(7)}})
	}
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: n}), q)
	var held []*message.Message
	for range n {
		held = append(held, r.receive(msgs))
	}
	for _, msg := range held {
		msg.Ack()
	}
}

// The careful start ends even if the queue is full of suspicious messages.
func TestCarefulStartEnds(t *testing.T) {
	t.Parallel()
	const old, window = 12, 4
	r := newRig(t)
	q := r.queue(nil)
	for i := range old {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	ch := r.channel()
	for range old {
		_, _, err := ch.Get(q, false)
		r.must(err)
	}
	r.must(ch.Close())
	r.eventually("all are back", func() bool { return r.ready(q) == old })
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: window, Prefetch: window}), q)
	for range window {
		r.receive(msgs).Ack()
	}
	var held []*message.Message
	for range window {
		held = append(held, r.receive(msgs))
	}
	for _, msg := range held {
		msg.Ack()
	}
	for range old - 2*window {
		r.receive(msgs).Ack()
	}
}

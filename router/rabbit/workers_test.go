package rabbit_test

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestYieldedWorkerTakesAnotherMessageAndComesBack(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	r.send(q, amqp.Publishing{MessageId: "first"})
	r.send(q, amqp.Publishing{MessageId: "second"})
	sub := r.subscriber(rabbit.SubscriberConfig{Concurrency: 1, Prefetch: 2})
	msgs := r.subscribe(sub, q)

	first := r.receive(msgs)
	d, _ := inbound.AMQPOf(first.Context())
	waited, back := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(back)
		d.Worker.Yield(func() { <-waited })
	}()

	second := r.receive(msgs)
	close(waited)
	select {
	case <-back:
		t.Fatal("two messages have the only worker")
	case <-time.After(50 * time.Millisecond):
	}
	second.Ack()
	<-back
	first.Ack()
	r.must(sub.Close())

	d.Worker.Yield(func() {}) // middleware can go on after the ack, when there is no worker to give
	if s := sub.Stats(); s.Acked != 2 || r.ready(q) != 0 {
		t.Errorf("stats: %+v", s)
	}
}

package rabbit_test

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// A delivery that was returned before runs alone, but not forever: it may wait for a dead letter
// queue that accepts nothing.
func TestSuspiciousDeliveryThatWaitsDoesNotStopOthersForLong(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)
	r.send(q, amqp.Publishing{MessageId: "bad"})
	ch := r.channel()
	r.eventually("it is taken", func() bool {
		_, ok, err := ch.Get(q, false)
		r.must(err)
		return ok
	})
	r.must(ch.Close())
	r.eventually("it is back", func() bool { return r.ready(q) == 1 })
	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: 4}), q)
	bad := r.receive(msgs)
	r.send(q, amqp.Publishing{MessageId: "good"})
	select {
	case msg := <-msgs:
		msg.Ack()
	case <-time.After(patience):
		t.Error("another message waits behind it for good")
	}
	bad.Ack()
	r.eventually("nothing is left", func() bool { return r.ready(q) == 0 })
}

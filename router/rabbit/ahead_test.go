package rabbit_test

import (
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestReadAheadRunsMessagesAloneThatMayHaveCrashedAProcess(t *testing.T) {
	t.Parallel()
	const suspects, n, ahead = 3, 30, 20
	r := newRig(t)
	q := r.queue(amqp.Table{"x-queue-type": "quorum"})
	for i := range n {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	for range 2 { // two processes die with the same messages
		ch := r.channel()
		r.must(ch.Qos(suspects, 0, false))
		deliveries, err := ch.Consume(q, "", false, false, false, false, nil)
		r.must(err)
		for range suspects {
			<-deliveries
		}
		r.must(ch.Close())
		r.eventually("all are back", func() bool { return r.ready(q) == n })
	}

	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{Prefetch: rabbit.ReadAhead}), q)
	for i := range n {
		msg := r.receive(msgs)
		if msg.UUID != fmt.Sprint(i) {
			t.Errorf("message %s came as number %d", msg.UUID, i)
		}
		if i <= suspects { // the first harmless one, too
			r.eventually("it runs alone", func() bool { return r.ready(q) == n-i-1 })
		} else if i == suspects+1 {
			r.eventually("others are fetched ahead", func() bool { return r.ready(q) == n-i-ahead })
		}
		msg.Ack()
	}
}

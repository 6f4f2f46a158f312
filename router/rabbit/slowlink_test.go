package rabbit_test

import (
	"strconv"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The broker's answers wait behind its deliveries, which here take longer than StartTimeout. That short timeout also
// limits the connecting.
func TestTimedABacklogDrainsOverASlowLink(t *testing.T) {
	testkit.FullOnly(t)
	var cases sync.WaitGroup // they mostly wait, so they overlap whatever -parallel allows
	defer cases.Wait()

	for _, kind := range []string{"classic", "quorum"} {
		for name, c := range map[string]slowStart{
			"one at a time":         {concurrency: 1},
			"concurrent":            {concurrency: 8},
			"after a small message": {concurrency: 8, smallFirst: true},
		} {
			cases.Go(func() {
				t.Run(kind+"/"+name, func(t *testing.T) {
					r := newRig(t)
					c.drain(r, r.queue(amqp.Table{"x-queue-type": kind}))
				})
			})
		}
	}
}

type slowStart struct {
	concurrency int
	smallFirst  bool // the backlog meets a running consumer, whose prefetch is too wide for it
}

func (c slowStart) drain(r *rig, queue string) {
	const messages, size, perSecond = 40, 512 << 10, 8

	fill := func() {
		for n := range messages {
			r.send(queue, amqp.Publishing{MessageId: strconv.Itoa(n), Body: make([]byte, size)})
		}
	}
	if !c.smallFirst {
		fill()
		r.back(queue, messages)
	}

	slow := newRigAt(r.TB, testkit.SlowLink(r, r.url, perSecond*size))
	defer func() { r.Log(slow.log) }()
	sub := slow.subscriber(rabbit.SubscriberConfig{
		Concurrency: c.concurrency, Prefetch: 1000, StartTimeout: 1500 * time.Millisecond,
	})
	incoming, err := sub.Subscribe(r.Context(), queue)
	r.must(err)
	if c.smallFirst {
		r.send(queue, amqp.Publishing{})
		r.receive(incoming).Ack()
		fill()
	}

	for seen := map[string]bool{}; len(seen) < messages; {
		msg := r.receive(incoming)
		if len(msg.Payload) == size {
			seen[msg.UUID] = true
		}
		msg.Ack()
	}

	// Only a prefetch that was too wide may delay the broker's acceptance of the next consumer.
	if gaveUp := slow.log.Count("has not changed the prefetch in time") > 0; gaveUp && !c.smallFirst {
		r.Error("the subscriber gave up on a consumer whose deliveries were slow")
	}
}

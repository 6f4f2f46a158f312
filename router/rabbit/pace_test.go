package rabbit_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (r *rig) backlog(queue string, n int) {
	r.Helper()
	for i := range n {
		r.send(queue, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}
	r.back(queue, n)
}

// commit acknowledges as the stack does after a commit.
func commit(msg *message.Message) {
	inbound.From(msg.Context()).Settlement.Claimed.Store(true)
	msg.Ack()
	<-msg.Context().Done()
}

func TestCommittedMessagesShareAckFramesAndCloseSendsTheRest(t *testing.T) {
	t.Parallel()
	const n, linger = 400, 25 * time.Millisecond
	r := newRig(t)
	q, tap := r.queue(nil), testkit.NewTap(t, r.url)
	r.backlog(q, n)

	sub := newRigAt(t, tap.URL).subscriber(rabbit.SubscriberConfig{Concurrency: 2, Prefetch: 98})
	msgs, began := r.subscribe(sub, q), time.Now()
	commit(r.receive(msgs))
	running := []*message.Message{r.receive(msgs)}
	for range n - 2 {
		running = append(running, r.receive(msgs))
		if number(running[0]) > number(running[1]) {
			running[0], running[1] = running[1], running[0]
		}
		commit(running[0])
		running = running[1:]
	}
	commit(running[0])
	r.must(sub.Close())

	// Under load, the timer adds frames.
	frames, most := tap.Acks.Load(), n/4+int64(time.Since(began)/linger)
	t.Logf("%d frames for %d messages", frames, n)
	if left := r.ready(q); frames > most || left > 0 {
		t.Errorf("%d frames leave %d messages, want at most %d and none", frames, left, most)
	}
}

func number(msg *message.Message) (n int) {
	_, _ = fmt.Sscan(msg.UUID, &n)
	return n
}

// The first crash returns a wide prefetch. Messages that were behind the deadly one then come before it, with a lower count.
func TestOnlyTheDeadlyMessageOfAWidePrefetchReachesItsLimit(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const wide, deadly = 16, "0"
	r := newRig(t)
	dlq := r.queue(nil)
	q := r.queue(amqp.Table{
		"x-queue-type": "quorum", "x-delivery-limit": 3, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": dlq,
	})
	r.backlog(q, wide)

	ch := r.channel()
	deliveries, err := ch.Consume(q, "", false, false, false, false, nil)
	r.must(err)
	for range wide {
		<-deliveries
	}
	r.must(ch.Close())

	for _, commits := range []int{0, 8, wide} {
		tap := testkit.NewTap(t, r.url)
		sub := newRigAt(t, tap.URL).subscriber(rabbit.SubscriberConfig{Concurrency: 4, CloseTimeout: time.Millisecond})
		msgs := r.subscribe(sub, q)
		for msg := r.receive(msgs); msg.UUID != deadly; msg = r.receive(msgs) {
			if commits--; commits >= 0 {
				commit(msg)
			}
		}
		tap.Cut()
		r.must(sub.Close())
		r.eventually("the consumer is gone", func() bool {
			state, err := r.raw.QueueDeclarePassive(q, true, false, false, false, nil)
			return err == nil && state.Consumers == 0
		})
	}

	if d := testkit.Take(t, r.raw, dlq); d.MessageId != deadly || r.ready(dlq) > 0 {
		t.Errorf("message %s and %d others are dead letters", d.MessageId, r.ready(dlq))
	}
}

package rabbit_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// is43 reports whether the broker is RabbitMQ 4.3 or later.
func (r *rig) is43() bool {
	v := r.version()
	return v[0] > 4 || v[0] == 4 && v[1] >= 3
}

func (r *rig) needs43() {
	if !r.is43() {
		r.Skip("it needs RabbitMQ 4.3: see make test-returns")
	}
}

// atLimit returns a quorum queue with n messages that one more return would drop.
func (r *rig) atLimit(n, limit int) string {
	r.Helper()
	q := r.queue(amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": limit})
	r.sendAndReturn(q, n, limit)
	return q
}

// sendAndReturn sends n messages, and returns each of them so many times.
func (r *rig) sendAndReturn(q string, n, times int) {
	r.Helper()
	for i := range n {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
	}

	conn := testkit.Dial(r, r.url)
	for range times {
		ch, err := conn.Channel()
		r.must(err)
		deliveries, err := ch.Consume(q, "", false, false, false, false, nil)
		r.must(err)
		for range n {
			<-deliveries
		}
		r.must(ch.Close())
	}
}

func (r *rig) wantReady(q string, n int) {
	r.Helper()
	if got := r.back(q, n); got != n {
		r.Fatalf("the queue has %d of %d messages", got, n)
	}
}

// A collector that hangs in its database keeps one letter beyond CloseTimeout, and has no time for the prefetched ones.
func TestLettersThatACollectorDoesNotStoreStayInTheirQueue(t *testing.T) {
	t.Parallel()
	const n = 5
	for _, answer := range []string{"none", "nack"} {
		t.Run(answer, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			q := r.atLimit(n, 1)
			sub := r.subscriber(rabbit.SubscriberConfig{Prefetch: 3, CloseTimeout: 100 * time.Millisecond})

			msg := r.receive(r.subscribe(sub, q))
			letter.ReturnsOf(msg.Context()).Collected()
			if answer == "nack" {
				msg.Nack()
			}
			r.must(sub.Close())
			r.wantReady(q, n)
		})
	}
}

func TestACollectorGetsItsPrefetchedLettersAtAStop(t *testing.T) {
	t.Parallel()
	const n, prefetch = 5, 3
	r := newRig(t)
	q := r.atLimit(n, 1)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	msgs, err := r.subscriber(rabbit.SubscriberConfig{Prefetch: prefetch, CloseTimeout: patience}).Subscribe(ctx, q)
	r.must(err)

	first := r.receive(msgs)
	letter.ReturnsOf(first.Context()).Collected()
	stop()
	first.Ack()

	stored := 1
	for msg := range msgs {
		msg.Ack()
		stored++
	}
	if stored < prefetch {
		t.Errorf("the collector got %d letters, but %d were sent", stored, prefetch)
	}
	r.wantReady(q, n-stored)
}

func TestLettersSurviveAStopBeforeTheCollectorHasGotOne(t *testing.T) {
	t.Parallel()
	const n, limit = 30, 20
	r := newRig(t)
	r.needs43()
	dlq := r.queue(amqp.Table{"x-queue-type": "quorum"})
	q := r.queue(amqp.Table{"x-queue-type": "quorum", "x-dead-letter-exchange": "", "x-dead-letter-routing-key": dlq})
	r.sendAndReturn(q, n, limit+1)
	r.wantReady(dlq, n)

	for _, c := range []rabbit.SubscriberConfig{{}, {Concurrency: 4}, {Prefetch: 3}, {Prefetch: rabbit.ReadAhead}} {
		sub := r.subscriber(c)
		r.subscribe(sub, dlq)
		r.must(sub.Close())
		r.wantReady(dlq, n)
	}
}

func TestAPeekDropsNoMessageAtItsLimit(t *testing.T) {
	t.Parallel()
	const n = 3
	r := newRig(t)
	q := r.atLimit(n, letter.RenewAt)
	b, err := rabbit.NewBroker(r.conn, rabbit.PublisherConfig{})
	r.must(err)
	defer b.Close()

	head, err := port.Peek(t.Context(), b, q, n)
	r.must(err)
	if len(head) != n {
		t.Errorf("it has read %d of %d messages", len(head), n)
	}
	r.wantReady(q, n)
}

func TestOnlyAQueueThatLosesNoLettersIsCollectedInLargeBatches(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	b, err := rabbit.NewBroker(r.conn, rabbit.PublisherConfig{})
	r.must(err)
	defer b.Close()
	limits, _ := broker.As[port.LetterLimits](b)

	for name, c := range map[string]struct {
		queue    string
		survives bool
	}{
		"classic":       {r.queue(amqp.Table{"x-queue-type": "classic"}), true},
		"default limit": {r.queue(amqp.Table{"x-queue-type": "quorum"}), !r.is43()},
		"low limit":     {r.queue(amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 1}), false},
		"unknown":       {"missing.dlq", false},
	} {
		if got := limits.SurvivesKill(t.Context(), c.queue); got != c.survives {
			t.Errorf("%s: the letters survive a kill: %t", name, got)
		}
	}
}

func TestCheckNamesThePolicyForADeadLetterQueueWithoutTheManagementAPI(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(nil)

	for dlq, limited := range map[string]bool{
		r.queue(amqp.Table{"x-queue-type": "quorum"}):                         true,
		r.queue(amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": -1}): false,
		r.queue(amqp.Table{"x-queue-type": "classic"}):                        false,
	} {
		found, err := r.checker().CheckQueue(t.Context(), q, port.QueueCheck{DeadLetterQueue: dlq})
		r.must(err)
		if hints := strings.Contains(fmt.Sprint(found), `{"delivery-limit":-1}`); hints != (limited && r.is43()) {
			t.Errorf("a queue with a limit (%t) on RabbitMQ %v: %v", limited, r.version(), found)
		}
	}
}

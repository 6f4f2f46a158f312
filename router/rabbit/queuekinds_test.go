package rabbit_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestOnlyAStreamIsRefusedAsAStream(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, kind := range []string{"quorum", "classic", "stream"} {
		q := r.queue(amqp.Table{"x-queue-type": kind})
		r.send(q, amqp.Publishing{Headers: amqp.Table{"x-stream-offset": int64(7)}})
		msgs, err := r.subscriber(rabbit.SubscriberConfig{}).Subscribe(t.Context(), q)

		if kind == "stream" {
			r.says(fmt.Sprint(err), q, "the queue is a stream")
		} else {
			r.must(err)
			r.receive(msgs).Ack()
		}
	}
}

func TestAFalseCountOfConsumersCostsNoMessageItsTurn(t *testing.T) {
	t.Parallel()
	const n = 20
	r := newRig(t)
	tap := testkit.NewTap(t, r.url)
	tap.LateLeader.Store(true)
	behindTap := newRigAt(t, tap.URL)

	for _, kind := range []string{"quorum", "classic"} {
		q := r.queue(amqp.Table{"x-queue-type": kind})
		for i := range n {
			r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
		}
		r.wantReady(q, n)

		msgs := r.subscribe(behindTap.subscriber(rabbit.SubscriberConfig{}), q)
		for range n {
			r.receive(msgs).Ack()
		}
		if returned := tap.Redeliveries.Swap(0); returned > 0 {
			t.Errorf("%s: a second consumer has taken and returned %d messages", kind, returned)
		}
	}
}

func TestAnOrderedConsumerIsWarnedOfADelayedRetry(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.needs43()
	delayed := amqp.Table{"x-queue-type": "quorum", "x-delayed-retry-type": "failed", "x-delayed-retry-min": 1000}
	const warning = "the queue has a delayed retry"

	r.subscribe(r.subscriber(rabbit.SubscriberConfig{}), r.queue(amqp.Table{"x-queue-type": "quorum"}))
	r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: 4}), r.queue(delayed))
	if r.log.Count(warning) > 0 {
		t.Errorf("a warning without a risk for the order:\n%s", r.log)
	}

	r.subscribe(r.subscriber(rabbit.SubscriberConfig{}), r.queue(delayed))
	r.says(r.log.String(), warning, `{\"delayed-retry-type\":\"disabled\"}`)
}

func TestSingleActiveConsumerKeepsTheOrderAtStartAndShutdown(t *testing.T) {
	t.Parallel()
	const n = 20
	r := newRig(t)
	lanes := rabbit.SubscriberConfig{Concurrency: 4, OrderBy: func(*message.Message) string { return "one" }}
	for _, kind := range []string{"quorum", "classic"} {
		for _, c := range []rabbit.SubscriberConfig{lanes, {}, {Prefetch: rabbit.ReadAhead}} {
			c.CloseTimeout = patience
			q := r.queue(amqp.Table{"x-queue-type": kind, "x-single-active-consumer": true})
			ctx, stop := context.WithCancel(t.Context())
			msgs, err := r.subscriber(c).Subscribe(ctx, q)
			r.must(err)
			standby := r.subscribe(r.subscriber(c), q)
			for i := range n {
				r.send(q, amqp.Publishing{MessageId: fmt.Sprint(i)})
			}

			for i := range n {
				msg := r.receive(msgs)
				if msg.UUID != fmt.Sprint(i) {
					t.Errorf("%s: message %s came as number %d", kind, msg.UUID, i)
				}
				if i == 2 {
					stop()
					d, _ := inbound.AMQPOf(msg.Context())
					<-d.Until.Done()
					msgs = standby
				}
				msg.Ack()
			}
			stop()
		}
	}
}

func TestCheckKnowsWhenAFullQuorumQueueDrops(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, overflow := range []string{"drop-head", "reject-publish-dlx", "reject-publish"} {
		t.Run(overflow, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.policy("q", fmt.Sprintf(`{"max-length": 5, "overflow": %q}`, overflow))
			r.declare("q", amqp.Table{"x-queue-type": "quorum", "x-overflow": "reject-publish"})

			var found string
			r.eventually("the policy is known", func() bool {
				found = fmt.Sprint(r.check("q", true))
				return !strings.Contains(found, "not known yet")
			})

			pub, confirmed := r.publisher(rabbit.PublisherConfig{}), 0
			for confirmed < 20 && pub.Publish("q", numbered(1)...) == nil {
				confirmed++
			}
			if kept := r.ready("q"); kept < confirmed != strings.Contains(found, "drops its oldest") {
				t.Errorf("%d confirmed, %d kept, and Check says %s", confirmed, kept, found)
			}
		})
	}
}

func TestServiceNeedsNoPermissionOnItsOtherQueues(t *testing.T) {
	t.Parallel()
	owner := newRig(t)
	q := owner.declaredByTopology("quorum")
	r := newRigAt(t, testkit.NewUser(t, owner.url, "^$", `^amq\.default$`, "^"+q+"$"))

	pub := r.publisher(rabbit.PublisherConfig{})
	r.hasNoFault(r.check(q, false))
	r.hasNoFault(r.check(q, true))

	msgs := r.subscribe(r.subscriber(rabbit.SubscriberConfig{}), q)
	r.send(q, amqp.Publishing{MessageId: "m"})
	r.receive(msgs).Nack()
	msg := r.receive(msgs)
	r.must(pub.ToQueues().PublishEach(t.Context(), wire.RetryQueue(q, checkSteps[0]), msg)[0])
	msg.Ack()
	r.receive(msgs).Ack()

	forwarded, err := rabbit.DefaultMarshaler{}.Marshal(msg)
	r.must(err)
	if len(forwarded.Headers) != 1 {
		t.Errorf("a copy has the counts or route of the delivery: %v", forwarded.Headers)
	}
}

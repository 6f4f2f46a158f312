package rabbit_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// delaying returns a queue with retry queues, its messages, and a Delayer for it.
func (r *rig) delaying(steps ...time.Duration) (queue string, msgs <-chan *message.Message, delayer *rabbit.Delayer) {
	r.Helper()
	queue = testkit.Name(r)
	delayer, err := rabbit.NewDelayer(r.publisher(rabbit.PublisherConfig{}), steps)
	r.must(err)
	if err := delayer.Check(context.Background(), queue); !errors.Is(err, rabbit.ErrNoQueue) {
		r.Errorf("check before the queues exist: %v", err)
	}
	msgs = r.subscribe(r.subscriber(rabbit.SubscriberConfig{Concurrency: 4, Topology: &rabbit.Topology{RetrySteps: steps}}), queue)
	r.must(delayer.Check(context.Background(), queue))
	return queue, msgs, delayer
}

// The broker must not take a message that is delayed again and again for a cycle of dead
// letters.
func TestMessageIsDelayedSeveralTimes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const rounds = 4
	r := newRig(t)
	queue, msgs, delayer := r.delaying(100 * time.Millisecond)
	r.send(queue, everything())
	stays := rounds - 2 // the last one is in x-death
	for round := range rounds {
		msg := r.receive(msgs)
		d, _ := inbound.AMQPOf(msg.Context())
		if deaths, _ := d.Headers["x-death"].([]any); round == 0 {
			stays += len(deaths) // RabbitMQ 3.13 empties that of a producer
		}
		if f := wire.Before(plainMessage{d}); f.Attempts != round {
			t.Errorf("%d attempts, want %d", f.Attempts, round)
		}
		if round == rounds-1 {
			history, _ := d.Headers[wire.HeaderHistory].(string)
			if n := strings.Count(history, "expired"); n < stays || d.Headers["int64"] != int64(1)<<40 {
				t.Errorf("history has %d stays: %q; headers %v", n, history, d.Headers)
			}
		} else {
			wire.Facts{Attempts: round + 1, Queue: queue}.Write(msg.Metadata)
			if _, err := delayer.Delay(context.Background(), msg, time.Second); err != nil {
				t.Fatal(err)
			}
		}
		msg.Ack()
	}
}

// plainMessage has the headers of a delivery.
type plainMessage struct{ *inbound.AMQP }

func (m plainMessage) Body() []byte { return m.AMQP.Body }

// A message never waits longer than asked, unless the shortest delay is longer. Otherwise a
// short outage would delay some messages for hours.
func TestDelayIsNotLongerThanAsked(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	queue, msgs, delayer := r.delaying(5*time.Second, 30*time.Second, time.Hour)
	r.send(queue, everything())
	msg := r.receive(msgs)
	for want, step := range map[time.Duration]time.Duration{
		time.Second: 5 * time.Second, 5 * time.Second: 5 * time.Second, 29 * time.Second: 5 * time.Second, 30 * time.Second: 30 * time.Second,
		59 * time.Minute: 30 * time.Second, 24 * time.Hour: time.Hour,
	} {
		for range 10 {
			if got, err := delayer.Delay(context.Background(), msg, want); err != nil || got != step {
				t.Fatalf("asked for %s: got %s, %v, want %s", want, got, err, step)
			}
		}
	}
	msg.Ack()
}

func TestDelayWithoutItsQueueIsAnError(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	queue, msgs, delayer := r.delaying(time.Minute)
	r.send(queue, everything())
	msg := r.receive(msgs)
	r.remove(rabbit.RetryQueue(queue, time.Minute))
	if _, err := delayer.Delay(context.Background(), msg, time.Second); err != nil {
		t.Errorf("the Topology has this queue: %v", err)
	}
	r.eventually("the retry waits", func() bool { return r.ready(rabbit.RetryQueue(queue, time.Minute)) == 1 })

	delayer, err := rabbit.NewDelayer(r.publisher(rabbit.PublisherConfig{}), []time.Duration{time.Hour})
	r.must(err)
	if _, err := delayer.Delay(context.Background(), msg, time.Second); !errors.Is(err, rabbit.ErrUnroutable) {
		t.Errorf("got %v", err)
	}
	msg.Ack()
	if _, err := delayer.Delay(context.Background(), message.NewMessage("u", nil), time.Second); err == nil || broker.ResultOf(err) != broker.Refused {
		t.Errorf("a message that no subscriber delivered: %v", err)
	}
}

package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// fill replaces a dead letter queue by one that is full and refuses messages.
func (r *rig) fill(dlq string) {
	r.Helper()
	r.remove(dlq)
	r.declare(dlq, amqp.Table{"x-max-length": int32(1), "x-overflow": "reject-publish"})
	r.send(dlq, amqp.Publishing{MessageId: "older"})
}

// Without retry queues, a message stays unsettled until its dead letter is confirmed. The
// publish is repeated with growing waits, and the handler does not run again.
func TestMessageWaitsForItsDeadLetterQueue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		breakIt func(r *rig, dlq string)
		fixIt   func(r *rig, dlq string)
	}{
		"deleted": {
			breakIt: func(r *rig, dlq string) { r.remove(dlq) },
			fixIt:   func(r *rig, dlq string) { r.declare(dlq, nil) },
		},
		"full": {
			breakIt: func(r *rig, dlq string) { r.fill(dlq) },
			fixIt: func(r *rig, dlq string) {
				if d, ok := r.get(dlq); !ok || d.MessageId != "older" {
					r.Errorf("the dead letter that was there: %v, %q", ok, d.MessageId)
				}
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			box, db := r.shop()
			q := r.queue(nil)
			var calls atomic.Int64
			handle, dlq := r.handle(box, rabbit.HandleConfig{Queue: q, MaxAttempts: 2}, func(ctx context.Context, d amqp.Delivery) error {
				calls.Add(1)
				return errors.Join(write(ctx, d), errors.New("no stock"))
			})
			c.breakIt(r, dlq)
			_, stop := r.loop(q, handle)
			r.send(q, amqp.Publishing{MessageId: "m", Body: []byte("m")})
			const refused = "dead letter could not be published"
			r.eventually("five refusals", func() bool { return r.log.Count(refused) >= 5 })
			var times []time.Time // of the log, because this goroutine may see it late
			for _, found := range regexp.MustCompile(`(?m)^time=(\S+) .*`+refused).FindAllStringSubmatch(r.log.String(), 5) {
				at, err := time.Parse(time.RFC3339, found[1])
				r.must(err)
				times = append(times, at)
			}
			if took := times[4].Sub(times[0]); took < 50*time.Millisecond { // the steps are 200 ms to 1.6 s
				t.Errorf("five tries in %s: a hot loop", took)
			}
			if n := calls.Load(); n != 2 {
				t.Errorf("%d calls of the handler, want the two attempts", n)
			}
			for line := range strings.Lines(r.log.String()) {
				if strings.Contains(line, refused) {
					r.says(line, "no stock") // the reason for which it is a dead letter
				}
			}
			c.fixIt(r, dlq)
			d, ok := r.get(dlq)
			if reason, _ := d.Headers["sekali-reason"].(string); !ok || d.MessageId != "m" || !strings.Contains(reason, "no stock") {
				t.Errorf("dead letter %v, %q: %q", ok, d.MessageId, reason)
			}
			stop()
			if n, left := effects(r, db), r.ready(q); n != 0 || left != 0 || calls.Load() != 2 {
				t.Errorf("%d effects, %d messages left, %d calls", n, left, calls.Load())
			}
		})
	}
}

// A full dead letter queue must not stop good messages. There are as many bad messages as
// places, and they go to a retry queue.
func TestFullDeadLetterQueueStopsNoGoodMessage(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const places = 4
	r := newRig(t)
	box, db := r.shop()
	steps := []time.Duration{100 * time.Millisecond, time.Hour}
	q := fmt.Sprint("orders-", time.Now().UnixNano())
	r.must(r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{RetrySteps: steps}}).SubscribeInitialize(q))
	pub := r.publisher(rabbit.PublisherConfig{})
	delayer, err := rabbit.NewDelayer(pub, steps)
	r.must(err)
	dlq := rabbit.DeadLetterQueue(q)
	r.fill(dlq)
	handle, err := rabbit.Handle(context.Background(), box, rabbit.HandleConfig{Queue: q, Letters: pub, Delayer: delayer, MaxAttempts: 1, Logger: r.log.Logger()},
		func(ctx context.Context, d amqp.Delivery) error {
			if strings.HasPrefix(d.MessageId, "bad") {
				return errors.New("no stock")
			}
			return write(ctx, d)
		})
	r.must(err)
	for i := range places {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint("bad", i)})
	}
	for i := range 10 {
		r.send(q, amqp.Publishing{MessageId: fmt.Sprint("good", i), Body: fmt.Append(nil, i)})
	}
	ch := r.channel()
	r.must(ch.Qos(places, 0, false))
	deliveries, err := ch.Consume(q, "loop", false, false, false, false, nil)
	r.must(err)
	ended := make(chan struct{}, places)
	for range places {
		go func() {
			for d := range deliveries {
				handle(d)
			}
			ended <- struct{}{}
		}()
	}
	r.eventually("the good messages are processed", func() bool { return effects(r, db) == 10 })
	r.eventually("the bad ones wait in the retry queue", func() bool { return r.ready(rabbit.RetryQueue(q, time.Hour)) == places })
	r.says(r.log.String(), "the dead letter queue accepts no message", "no stock")
	r.must(ch.Close())
	for range places {
		<-ended
	}
	if n := r.ready(dlq); n != 1 {
		t.Errorf("%d dead letters, want the older one", n)
	}
}

// A process that ends while its dead letter is refused leaves the message in the queue.
func TestMessageReturnsIfItsDeadLetterIsRefusedUntilTheEnd(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box, _ := r.shop()
	q := r.queue(nil)
	dlq := rabbit.DeadLetterQueue(q)
	r.declare(dlq, nil)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	handle, err := rabbit.Handle(ctx, box, rabbit.HandleConfig{Queue: q, Letters: r.publisher(rabbit.PublisherConfig{}), MaxAttempts: 1, Logger: r.log.Logger()},
		func(context.Context, amqp.Delivery) error { return errors.New("no stock") })
	r.must(err)
	r.remove(dlq)
	ch, stop := r.loop(q, handle)
	r.send(q, amqp.Publishing{MessageId: "m", Body: []byte("m")})
	r.eventually("the dead letter is refused", func() bool { return r.log.Count("dead letter could not be published") > 0 })
	r.must(ch.Cancel("loop", false))
	cancel()
	stop()
	r.eventually("the message is in the queue again", func() bool { return r.ready(q) == 1 })
}

package router_test

import (
	"fmt"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// A message that fails waits in a retry queue, comes back with its attempts counted, and is
// processed once.
func TestFailedMessageComesBackAndTakesEffect(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var e events
	var mu sync.Mutex
	attempts := map[string][]int{}
	stop := r.start(r.box("test", 4, &e), router.Config{Topology: quick()}, func(msg *message.Message) error {
		mu.Lock()
		key := msg.Metadata["event_id"]
		attempts[key] = append(attempts[key], inbox.Attempt(msg.Context()))
		n := len(attempts[key])
		mu.Unlock()
		if err := effect(msg); err != nil {
			return err
		}
		if n < 4 {
			return errHandler // its write must be undone
		}
		return nil
	})
	r.sendEvents(5, 1)
	r.eventually("all events took effect", func() bool { return e.of(inbox.Processed) == 5 })
	// Copies of the messages that were processed in the end.
	r.sendEvents(5, 1)
	r.eventually("the copies are settled", func() bool { return e.of(inbox.Duplicate) == 5 })
	stop()
	for key, seen := range attempts {
		if fmt.Sprint(seen) != "[1 2 3 4]" {
			t.Errorf("attempts of %s: %v, want 1 to 4", key, seen)
		}
	}
	r.effects(5)
	r.nothingLeft()
}

// A message that always fails becomes one dead letter after its last attempt, unchanged and
// with the reason.
func TestMessageThatAlwaysFailsBecomesADeadLetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var e events
	stop := r.start(r.box("test", 4, &e), router.Config{Topology: quick(), Stack: middleware.StackConfig{MaxAttempts: 3}}, func(*message.Message) error { return errHandler })
	p := event("event", "effect")
	p.Headers["tries"] = int32(7)
	r.send(p)
	d := r.letter()
	stop()
	if d.Headers["sekali-attempt"] != "3" || d.Headers["event_id"] != "event" || d.Headers["tries"] != int32(7) || string(d.Body) != "effect" {
		t.Errorf("headers %v, body %q", d.Headers, d.Body)
	}
	reason, _ := d.Headers["sekali-reason"].(string)
	r.says(reason, "gave up after 3 attempts", errHandler.Error())
	if e.of(inbox.Failed) != 3 || e.total() != 3 {
		t.Errorf("%d runs, %d of them failed, want 3", e.total(), e.of(inbox.Failed))
	}
	r.effects(0)
	r.nothingLeft()
}

// A service that the handler calls is away for a short time. No message waits much longer
// than that. (The delays are a twentieth of the default ones, which allow for 20 s and 40 s.)
func TestShortOutageDelaysNoMessageForLong(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const orders, outage = 20, time.Second
	r := newRig(t)
	var e events
	topology := &rabbit.Topology{RetrySteps: []time.Duration{250 * time.Millisecond, 1500 * time.Millisecond, 6 * time.Second, 30 * time.Second}}
	sent := make(chan struct{})
	back := sync.OnceValue(func() time.Time { <-sent; return time.Now().Add(outage) })
	stop := r.start(r.box("test", 8, &e), router.Config{Topology: topology}, func(msg *message.Message) error {
		if time.Until(back()) > 0 {
			return errHandler
		}
		return effect(msg)
	})
	r.sendEvents(orders, 1)
	close(sent)
	r.eventually("all orders took effect", func() bool { return e.of(inbox.Processed) == orders })

	// The waits that the service chose do not grow on a slow machine, unlike the time that the test takes.
	waits := regexp.MustCompile(` wait=(\S+)`).FindAllStringSubmatch(r.log.String(), -1)
	if len(waits) == 0 {
		t.Error("no message had to wait")
	}
	for _, found := range waits {
		if wait, err := time.ParseDuration(found[1]); err != nil || wait >= 6*time.Second {
			t.Errorf("a message waits for %s", found[1])
		}
	}
	stop()
	r.effects(orders)
	r.nothingLeft()
}

// Messages that fail must not stop good ones, although there are as many as places. That is
// also true if they are dead letters whose queue is full.
func TestBadMessagesDoNotStopGoodOnes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const places = 4
	for name, failure := range map[string]error{"failing": errHandler, "dead letter queue is full": inbox.Permanent(errHandler)} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			dlq := rabbit.DeadLetterQueue(queue)
			_, err := r.raw.QueueDeclare(dlq, true, false, false, false, amqp.Table{"x-max-length": int32(1), "x-overflow": "reject-publish"})
			r.must(err)
			r.must(r.raw.PublishWithContext(t.Context(), "", dlq, true, false, amqp.Publishing{}))
			var e events
			topology := &rabbit.Topology{RetrySteps: []time.Duration{time.Hour}}
			stop := r.start(r.box("test", 8, &e), router.Config{Topology: topology, Concurrency: places}, func(msg *message.Message) error {
				if string(msg.Payload) == "bad" {
					return failure
				}
				return effect(msg)
			})
			for i := range places {
				r.send(event(fmt.Sprint("bad-", i), "bad"))
			}
			r.sendEvents(10, 1)
			r.eventually("the good ones took effect", func() bool { return e.of(inbox.Processed) == 10 })
			r.eventually("the bad ones wait in the retry queue", func() bool { return r.ready(rabbit.RetryQueue(queue, time.Hour)) == places })
			stop()
			r.effects(10)
		})
	}
}

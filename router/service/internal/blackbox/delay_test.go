package blackbox

import (
	"context"
	"fmt"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A message that fails waits in the database, comes back with its attempts counted, and is
// processed once.
func TestFailedMessageComesBackAndTakesEffect(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	var mu sync.Mutex
	attempts := map[string][]int{}
	stop := r.start(r.store(4), service.Config{}, func(ctx context.Context, body []byte) error {
		mu.Lock()
		key := string(body)
		attempts[key] = append(attempts[key], inbox.Attempt(ctx))
		n := len(attempts[key])
		mu.Unlock()
		if err := effect(ctx, body); err != nil {
			return err
		}
		if n < 4 {
			return errHandler // its write must be undone
		}
		return nil
	})
	r.sendEvents(5, 1)
	r.eventually("all events took effect", func() bool { return r.of(inbox.Processed) == 5 })
	// Copies of the messages that were processed in the end.
	r.sendEvents(5, 1)
	r.eventually("the copies are settled", func() bool { return r.of(inbox.Duplicate) == 5 })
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
	var c service.Config
	c.Router.Stack.MaxAttempts = 3
	stop := r.start(r.store(4), c, func(context.Context, []byte) error { return errHandler })
	p := event("event", "effect")
	p.Headers["tries"] = int32(7)
	r.send(p)
	letter := r.letters(1)[0]
	stop()
	d := letter.Message
	if letter.Attempts != 3 || d.Headers["event_id"] != "event" || d.Headers["tries"] != int32(7) || string(d.Body) != "effect" {
		t.Errorf("%d attempts, headers %v, body %q", letter.Attempts, d.Headers, d.Body)
	}
	r.says(letter.Error, "gave up after 3 attempts", errHandler.Error())
	if r.of(inbox.Failed) != 3 || r.total() != 3 {
		t.Errorf("%d runs, %d of them failed, want 3", r.total(), r.of(inbox.Failed))
	}
	r.effects(0)
	r.onlyLetters(1)
	r.emptyQueues()
}

// A service that the handler calls is away for a short time. No message waits much longer
// than that. (The delays are a twentieth of the default ones, which allow for 20 s and 40 s.)
func TestShortOutageDelaysNoMessageForLong(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const n, outage = 20, time.Second
	r := newRig(t)
	var c service.Config
	c.Router.Stack.Delays = []time.Duration{250 * time.Millisecond, 1500 * time.Millisecond, 6 * time.Second, 30 * time.Second}
	sent := make(chan struct{})
	back := sync.OnceValue(func() time.Time { <-sent; return time.Now().Add(outage) })
	stop := r.start(r.store(8), c, func(ctx context.Context, body []byte) error {
		if time.Until(back()) > 0 {
			return errHandler
		}
		return effect(ctx, body)
	})
	r.sendEvents(n, 1)
	close(sent)
	r.eventually("all orders took effect", func() bool { return r.of(inbox.Processed) == n })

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
	r.effects(n)
	r.nothingLeft()
}

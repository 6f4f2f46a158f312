package stack_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// Copies of a message, sent again or delivered again, take effect once.
func TestCopiesTakeEffectOnce(t *testing.T) {
	w := newWorld(t)
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
	w.run()
	for range 5 {
		w.publish("a")
	}
	w.until("five outcomes", func() bool { return len(w.events) == 5 })
	if o := w.outcomes(); o[inbox.Processed] != 1 || o[inbox.Duplicate] != 4 || w.effects("e") != 1 || w.claims() != 1 {
		t.Errorf("outcomes %v, %d effects, %d claims", o, w.effects("e"), w.claims())
	}
}

func TestOneAttemptIsNotCalledAttempts(t *testing.T) {
	w := newWorld(t)
	w.handle(w.stack(stack.Options{MaxAttempts: 1}), func(*message.Message) error { return errors.New("no such lamp") })
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) > 0 })
	if reason := w.letters[0].Metadata[wire.HeaderReason]; !strings.HasPrefix(reason, "gave up after 1 attempt:") {
		t.Errorf("reason %q", reason)
	}
}

// A message that always fails becomes a dead letter, also if Watermill's Timeout is around the stack.
func TestTimeoutAroundTheStack(t *testing.T) {
	for name, takes := range map[string]time.Duration{"slow handler": 200 * time.Millisecond, "quick handler": 0} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.router.AddMiddleware(wmiddleware.Timeout(100 * time.Millisecond))
			w.handle(w.stack(stack.Options{MaxAttempts: 5}), func(*message.Message) error {
				time.Sleep(takes)
				return errors.New("no such lamp")
			})
			w.run()
			w.publish("k")
			w.until("a dead letter", func() bool { return len(w.letters) > 0 })
		})
	}
}

// No matter how a handler fails, nothing is committed, and the message becomes one dead letter that
// says why.
func TestFailingHandlersBecomeLetters(t *testing.T) {
	for name, c := range map[string]struct {
		fail     func() error
		attempts int64
		reason   string
	}{
		"error":     {func() error { return errors.New("no such lamp") }, 3, "gave up after 3 attempts: handle stock/\"k\": no such lamp"},
		"permanent": {func() error { return inbox.Permanent(errors.New("no such lamp")) }, 1, "handle stock/\"k\": no such lamp"},
		"panic":     {func() error { panic("no such lamp") }, 3, "gave up after 3 attempts: handler panicked: no such lamp"},
		"panic nil": {func() error { panic(nil) }, 3, "gave up after 3 attempts: handler panicked: " + new(runtime.PanicNilError).Error()}, //nolint:govet // what some handlers do
		"goexit":    {func() error { runtime.Goexit(); return nil }, 3, "the handler called runtime.Goexit"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			var attempts atomic.Int64
			w.handle(w.stack(stack.Options{MaxAttempts: 3}), func(msg *message.Message) error {
				attempts.Add(1)
				if err := effect(msg.Context(), "e"); err != nil {
					return err
				}
				return c.fail()
			})
			w.run()
			w.publish("k")
			w.until("a dead letter", func() bool { return len(w.letters) > 0 })
			l := w.letters[0].Metadata
			if !strings.Contains(l[wire.HeaderReason], c.reason) {
				t.Errorf("reason %q, want %q", l[wire.HeaderReason], c.reason)
			}
			if attempts.Load() != c.attempts || w.effects("e") != 0 || w.claims() != 0 {
				t.Errorf("%d attempts, %d effects, %d claims", attempts.Load(), w.effects("e"), w.claims())
			}
			for _, h := range []string{wire.HeaderFirstFailure, wire.HeaderFingerprint} {
				if l[h] == "" {
					t.Errorf("letter without %s", h)
				}
			}
			if l[wire.HeaderConsumer] != consumer || l[wire.HeaderLetterKey] != "k" || l[wire.HeaderQueue] != topic || l["event_id"] != "k" {
				t.Errorf("letter %v", l)
			}
		})
	}
}

// A dead letter that is sent again after the handler was fixed is processed: the failed attempts left
// no claim.
func TestDeadLetterSentAgainIsProcessed(t *testing.T) {
	w := newWorld(t)
	var fixed atomic.Bool
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error {
		if !fixed.Load() {
			return inbox.Permanent(errors.New("broken"))
		}
		return effect(msg.Context(), "e")
	})
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) == 1 })
	fixed.Store(true)
	testkit.Must(t, w.broker.Publish(topic, w.letters[0].Copy()))
	w.until("the effect", func() bool { return w.count(inbox.Processed) == 1 })
	if w.effects("e") != 1 {
		t.Errorf("%d effects", w.effects("e"))
	}
}

// If the handler is still broken, a dead letter that is sent again gets all attempts again.
func TestDeadLetterSentAgainGetsAllAttempts(t *testing.T) {
	w := newWorld(t)
	d := &delayer{w: w}
	var calls atomic.Int64
	w.handle(w.stack(stack.Options{Delayer: d.delay, MaxAttempts: 3}), func(*message.Message) error { calls.Add(1); return errors.New("broken") })
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) == 1 })
	testkit.Must(t, w.broker.Publish(topic, w.letters[0].Copy()))
	w.until("another letter", func() bool { return len(w.letters) == 2 })
	if calls.Load() != 6 || w.letters[1].Metadata[wire.HeaderAttempt] != "3" {
		t.Errorf("%d calls, letter %v", calls.Load(), w.letters[1].Metadata)
	}
}

// The same key with other content becomes a dead letter, never a silent ack.
func TestConflictIsADeadLetter(t *testing.T) {
	w := newWorld(t)
	setting := settle.FingerprintSetting{Name: "Options.Fingerprint"}
	w.handle(w.stack(stack.Options{FingerprintSetting: setting}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
	w.run()
	w.publish("k")
	w.until("the first", func() bool { return w.count(inbox.Processed) == 1 })
	other := message.NewMessage(watermill.NewUUID(), []byte("other content"))
	other.Metadata.Set("event_id", "k")
	testkit.Must(t, w.broker.Publish(topic, other))
	w.until("a dead letter", func() bool { return len(w.letters) == 1 })
	if r := w.letters[0].Metadata[wire.HeaderReason]; !strings.Contains(r, inbox.ErrConflict.Error()) {
		t.Errorf("reason %q", r)
	}
	testkit.Says(t, w.letters[0].Metadata[wire.HeaderReason], "set Options.Fingerprint")
	if w.effects("e") != 1 || w.count(inbox.Conflict) != 1 {
		t.Errorf("%d effects, outcomes %v", w.effects("e"), w.outcomes())
	}
}

// A message without a key becomes a dead letter, or runs without a claim if ProcessUnclaimed is set.
func TestMessageWithoutKey(t *testing.T) {
	keyless := func() *message.Message {
		m := message.NewMessage("", []byte("x"))
		m.Metadata.Set("event_id", " \t")
		return m
	}
	t.Run("letter", func(t *testing.T) {
		w := newWorld(t)
		w.handle(w.stack(stack.Options{}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
		w.run()
		testkit.Must(t, w.broker.Publish(topic, keyless()))
		w.until("a dead letter", func() bool { return len(w.letters) == 1 })
		if r := w.letters[0].Metadata[wire.HeaderReason]; !strings.Contains(r, inbox.ErrNoKey.Error()) || w.effects("e") != 0 {
			t.Errorf("reason %q, %d effects", r, w.effects("e"))
		}
	})
	t.Run("unclaimed", func(t *testing.T) {
		w := newWorld(t)
		w.handle(w.stack(stack.Options{Config: stack.Config{ProcessUnclaimed: true}}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
		w.run()
		testkit.Must(t, w.broker.Publish(topic, keyless(), keyless()))
		w.until("both", func() bool { return w.count(inbox.Unclaimed) == 2 })
		if w.effects("e") != 2 || w.claims() != 0 {
			t.Errorf("%d effects, %d claims", w.effects("e"), w.claims())
		}
	})
	t.Run("skipped", func(t *testing.T) {
		w := newWorld(t)
		skip := inbox.KeyFunc("skip-all", func(inbox.Message) (string, error) { return "", inbox.Skip })
		acked := make(chan bool)
		w.router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
			return func(msg *message.Message) ([]*message.Message, error) {
				_, err := h(msg)
				acked <- err == nil
				return nil, err
			}
		})
		w.handle(w.stack(stack.Options{Config: stack.Config{Key: skip}}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
		w.run()
		w.publish("k")
		if !<-acked || w.effects("e") != 0 || w.claims() != 0 {
			t.Errorf("%d effects, %d claims", w.effects("e"), w.claims())
		}
	})
}

// Configuration errors pause the consumer. Nothing is committed, and nothing becomes a dead letter. When
// the error is fixed, the message is processed.
func TestConfigurationErrorsPause(t *testing.T) {
	for name, c := range map[string]struct {
		handler message.HandlerFunc
		says    string
	}{
		"poison queue inside the claim": {func(msg *message.Message) ([]*message.Message, error) {
			poison, err := wmiddleware.PoisonQueue(discard{}, "poisoned")
			if err != nil {
				return nil, err
			}
			return poison(func(msg *message.Message) ([]*message.Message, error) {
				return nil, errors.Join(effect(msg.Context(), "e"), errors.New("broken"))
			})(msg)
		}, "poison queue"},
		"context not passed on": {func(*message.Message) ([]*message.Message, error) {
			return nil, effect(context.Background(), "e")
		}, "pass on the context"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			var fixed atomic.Bool
			s := w.stack(stack.Options{})
			w.handle(s, func(msg *message.Message) error {
				if fixed.Load() {
					return effect(msg.Context(), "e")
				}
				_, err := c.handler(msg)
				return err
			})
			w.run()
			w.publish("k")
			w.until("two runs", func() bool { return len(w.events) >= 2 })
			if w.effects("e") != 0 || w.claims() != 0 || len(w.letters) != 0 {
				t.Errorf("%d effects, %d claims, %d letters", w.effects("e"), w.claims(), len(w.letters))
			}
			if !strings.Contains(w.log.String(), c.says) {
				t.Errorf("log does not say %q:\n%s", c.says, w.log)
			}
			fixed.Store(true)
			w.until("the effect", func() bool { return w.count(inbox.Processed) == 1 })
		})
	}
}

// discard is where the misplaced poison queue publishes to.
type discard struct{}

func (discard) Publish(string, ...*message.Message) error { return nil }
func (discard) Close() error                              { return nil }

// Two handlers of one event must each have their own effect. With one consumer name, one would skip what
// the other has processed.
func TestTwoHandlersOfOneEvent(t *testing.T) {
	for name, c := range map[string]stack.Config{"shared name": {Consumer: "shop"}, "own names": {ConsumerIsHandler: true}, "one queue": {Consumer: "shop", Queue: topic}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			for _, handler := range []string{"reserve", "invoice"} {
				w.router.AddConsumerHandler(handler, topic, w.broker, func(msg *message.Message) error { return effect(msg.Context(), handler) }).
					AddMiddleware(w.stack(stack.Options{Config: c}).Middleware)
			}
			w.run()
			w.publish("k")
			switch name {
			case "shared name":
				w.untilLogged("share the consumer name", "ConsumerIsHandler")
				if n := w.rows("SELECT count(*) FROM effects"); n > 1 {
					t.Errorf("%d effects", n)
				}
			case "own names":
				w.until("both effects", func() bool { return w.count(inbox.Processed) == 2 })
			default: // the user said that the handlers read one queue, so each message is for one of them
				w.until("both deliveries", func() bool { return w.count(inbox.Processed) == 1 && w.count(inbox.Duplicate) == 1 })
			}
		})
	}
}

// The messages that a handler gives to the outbox are sent after its commit, and never for a run that failed.
func TestPublishedMessages(t *testing.T) {
	w := newWorld(t)
	testkit.Must(t, outbox.Migrate(t.Context(), w.db))
	kept, err := outbox.Open(t.Context(), w.db, outbox.Config{})
	testkit.Must(t, err)
	out, err := w.broker.Subscribe(t.Context(), "elsewhere")
	testkit.Must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	relayed := make(chan error, 1)
	go func() { relayed <- kept.Relay(ctx, stack.Trust(w.broker)) }()
	defer func() { stop(); testkit.Must(t, <-relayed) }()
	var calls counter
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error {
		made := message.NewMessageWithContext(msg.Context(), "made", []byte(calls.next()))
		if err := kept.Publish("elsewhere", made); err != nil {
			return err
		}
		if string(made.Payload) == "1" {
			return errors.New("once")
		}
		return effect(msg.Context(), "e")
	})
	w.run()
	w.publish("k")
	msg := <-out
	msg.Ack()
	if msg.UUID != "made" || string(msg.Payload) != "2" || msg.Metadata.Get("event_id") == "" || w.effects("e") != 1 {
		t.Errorf("message %q %q %v, %d effects", msg.UUID, msg.Payload, msg.Metadata, w.effects("e"))
	}
}

// Watermill's router would publish returned messages after the commit, so such a run is rolled back.
func TestReturnedMessagesPauseTheConsumer(t *testing.T) {
	w := newWorld(t)
	w.router.AddHandler("handler", topic, w.broker, "elsewhere", w.broker, func(msg *message.Message) ([]*message.Message, error) {
		return message.Messages{message.NewMessage("made", nil)}, effect(msg.Context(), "e")
	}).AddMiddleware(w.stack(stack.Options{}).Middleware)
	w.run()
	w.publish("k")
	w.untilLogged("consumer paused", "has returned messages", "middleware.Attach")
	if w.effects("e") != 0 || w.claims() != 0 || len(w.letters) != 0 {
		t.Errorf("%d effects, %d claims, %d letters", w.effects("e"), w.claims(), len(w.letters))
	}
}

func TestIdempotentRefusesAHandlerWithAPublisherBeforeItRuns(t *testing.T) {
	w := newWorld(t)
	once, err := stack.NewIdempotent(w.box, stack.Config{})
	testkit.Must(t, err)

	failed := make(chan error, 1)
	report := func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			_, err := next(msg)
			failed <- err
			return nil, nil
		}
	}
	w.router.AddHandler("handler", topic, w.broker, "elsewhere", w.broker, func(*message.Message) ([]*message.Message, error) {
		t.Error("the handler has run")
		return nil, nil
	}).AddMiddleware(report, once.Middleware)
	w.run()
	w.publish("k")

	testkit.Says(t, fmt.Sprint(<-failed), "gochannel.GoChannel", "middleware.Attach")
	if w.claims() != 0 {
		t.Errorf("%d claims", w.claims())
	}
}

// An ack or nack of the handler goes nowhere: only a commit leads to an ack.
func TestEarlyAckGoesNowhere(t *testing.T) {
	w := newWorld(t)
	var calls atomic.Int64
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error {
		msg.Ack()
		if calls.Add(1) == 1 {
			return errors.New("after the ack")
		}
		return effect(msg.Context(), "e")
	})
	w.run()
	w.publish("k")
	w.until("the effect", func() bool { return w.count(inbox.Processed) == 1 })
	if calls.Load() != 2 || w.effects("e") != 1 {
		t.Errorf("%d calls, %d effects", calls.Load(), w.effects("e"))
	}
}

// A second run sees the message as it came, whatever the first did to it; what
// the last one set stays.
func TestEachRunGetsItsOwnCopy(t *testing.T) {
	w := newWorld(t)
	seen := make(chan *message.Message, 1)
	w.router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			p, err := h(msg)
			seen <- msg
			return p, err
		}
	})
	var calls atomic.Int64
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error {
		n := calls.Add(1)
		if string(msg.Payload) != "payload of k" || msg.Metadata["mine"] != "" {
			t.Errorf("run %d got %q %v", n, msg.Payload, msg.Metadata)
		}
		copy(msg.Payload, "garbage")
		msg.Metadata.Set("mine", "x")
		if n == 1 {
			return inbox.RetryAfter(errors.New("once more"), 0) // so short that the retry runs in place
		}
		return nil
	})
	w.run()
	w.publish("k")
	msg := <-seen
	if string(msg.Payload) != "payload of k" || msg.Metadata["mine"] != "x" {
		t.Errorf("afterwards %q %v", msg.Payload, msg.Metadata)
	}
}

// A handler that runs during a shutdown can commit.
func TestShutdownLetsHandlersCommit(t *testing.T) {
	w := newWorld(t)
	inside, release := make(chan struct{}), make(chan struct{})
	delivery := make(chan context.Context, 1)
	w.router.AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			delivery <- msg.Context()
			return h(msg)
		}
	})
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error {
		close(inside)
		<-release
		if err := msg.Context().Err(); err != nil {
			return err
		}
		return effect(msg.Context(), "e")
	})
	w.run()
	w.publish("k")
	<-inside
	closed := make(chan error)
	go func() { closed <- w.router.Close() }()
	<-(<-delivery).Done() // the router cancels what is being handled
	close(release)
	testkit.Must(t, <-closed)
	if w.effects("e") != 1 || w.claims() != 1 || len(w.letters) != 0 {
		t.Errorf("%d effects, %d claims, %d letters", w.effects("e"), w.claims(), len(w.letters))
	}
}

// A message whose dead letter cannot be published is not acknowledged. The dead letter is published once,
// when that works again, and the handler does not run meanwhile.
func TestMessageStaysUntilItsDeadLetterIsConfirmed(t *testing.T) {
	w := newWorld(t)
	var calls, tries atomic.Int64
	flaky := confirmedFunc(func(ctx context.Context, to string, msgs ...*message.Message) []error {
		if tries.Add(1) < 3 {
			return []error{errors.New("nacked")}
		}
		return stack.Trust(w.broker).PublishEach(ctx, to, msgs...)
	})
	s, err := stack.New(w.box, flaky, stack.Options{Delayer: noRetry(t), Config: stack.Config{Consumer: consumer}})
	testkit.Must(t, err)
	w.handle(s, func(*message.Message) error { calls.Add(1); return inbox.Permanent(errors.New("broken")) })
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) == 1 })
	if calls.Load() != 1 || tries.Load() != 3 {
		t.Errorf("%d calls, %d tries", calls.Load(), tries.Load())
	}
}

type confirmedFunc func(ctx context.Context, topic string, msgs ...*message.Message) []error

func (f confirmedFunc) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return f(ctx, topic, msgs...)
}

// A delayed retry carries the number of attempts, and the last one makes the dead letter.
func TestDelayedRetryCarriesAttempts(t *testing.T) {
	w := newWorld(t)
	d := &delayer{w: w}
	var calls atomic.Int64
	w.handle(w.stack(stack.Options{Delayer: d.delay, MaxAttempts: 4}), func(*message.Message) error { calls.Add(1); return errors.New("broken") })
	w.run()
	w.publish("k")
	w.until("a dead letter", func() bool { return len(w.letters) == 1 })
	if calls.Load() != 4 || w.letters[0].Metadata[wire.HeaderAttempt] != "4" {
		t.Errorf("%d calls, letter %v", calls.Load(), w.letters[0].Metadata)
	}
	if want := []time.Duration{5 * time.Second, 5 * time.Second, 30 * time.Second}[:3]; len(d.waits) != 3 || d.waits[0] != want[0] || d.waits[1] != want[1] || d.waits[2] != want[2] {
		t.Errorf("waits %v", d.waits)
	}
}

// Configuration faults are all named at once.
func TestConfigurationFaultsAreNamed(t *testing.T) {
	_, err := stack.New(newWorld(t).box, stack.Trust(discard{}), stack.Options{
		Delayer: noRetry(t),
		Config:  stack.Config{Consumer: "a", ConsumerIsHandler: true},
		Delays:  []time.Duration{0}, MaxAttempts: -1,
	})
	if err == nil {
		t.Fatal("no error")
	}
	for _, field := range []string{"ConsumerIsHandler", "Delays", "MaxAttempts"} {
		if !strings.Contains(err.Error(), field) {
			t.Errorf("%q is not named in: %v", field, err)
		}
	}
}

// The AMQP message-id is the same key with either AMQP subscriber: it comes
// before the UUID that Watermill's producers add.
func TestMessageIDComesBeforeTheUUID(t *testing.T) {
	w := newWorld(t)
	w.handle(w.stack(stack.Options{}), func(msg *message.Message) error { return effect(msg.Context(), "e") })
	w.run()
	for range 2 {
		m := message.NewMessage(watermill.NewUUID(), []byte("x"))
		m.Metadata.Set("amqp-message-id", "m-1")
		testkit.Must(t, w.broker.Publish(topic, m))
	}
	w.until("both", func() bool { return len(w.events) == 2 })
	if o := w.outcomes(); o[inbox.Processed] != 1 || o[inbox.Duplicate] != 1 {
		t.Errorf("outcomes %v", o)
	}
}

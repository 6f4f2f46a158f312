package settle

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A database that is away for minutes costs no attempt and makes no dead letter. One probe at a
// time asks for it, no matter how many deliveries wait.
func TestConsumerPausesWhileTheDatabaseIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(5 * time.Minute)
		var calls atomic.Int64
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			calls.Add(1)
			if time.Now().Before(back) {
				return inbox.Failed, errDown
			}
			return inbox.Processed, nil
		})
		var wg sync.WaitGroup
		for range 32 {
			wg.Go(func() {
				if d := s.one(t.Context(), &delivered{}); !d.acked || d.letter.Reason != nil {
					t.Errorf("%+v", d)
				}
			})
		}
		wg.Wait()
		// 32 first runs, a probe every few seconds, 32 last runs.
		if n := calls.Load(); n < 64+20 || n > 64+600 {
			t.Errorf("%d runs in 5 minutes", n)
		}
		if late := time.Since(back); late > 10*time.Second {
			t.Errorf("resumed after %s", late)
		}
	})
}

func TestPauseDoesNotStopOtherConsumers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, errConfig })
		ctx, cancel := context.WithCancel(t.Context())
		paused := make(chan *delivered)
		go func() { paused <- s.one(ctx, &delivered{}) }()
		synctest.Wait()
		if s.breaker("other").paused() != nil || s.breaker("c").paused() == nil {
			t.Error("the wrong consumer is paused")
		}
		cancel()
		if d := <-paused; !d.settled || d.acked {
			t.Fatalf("%+v", d)
		}
	})
}

// If a probe panics or calls Goexit, another delivery probes.
func TestProbeThatPanicsLetsOthersProbe(t *testing.T) {
	for name, leave := range map[string]func(){"panic": func() { panic("boom") }, "goexit": runtime.Goexit} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var calls atomic.Int64
				up := time.Now().Add(time.Minute)
				s := newSettler(withAttempts(1), nil, func(int) (inbox.Outcome, error) {
					if calls.Add(1) == 6 {
						leave()
					}
					if time.Now().Before(up) {
						return inbox.Failed, errDown
					}
					return inbox.Processed, nil
				})
				var wg sync.WaitGroup
				var settled atomic.Int64
				for range 4 {
					wg.Go(func() {
						d := &delivered{}
						defer func() {
							if d.settled {
								settled.Add(1)
							}
						}()
						s.one(t.Context(), d)
					})
				}
				wg.Wait()
				if settled.Load() != 4 {
					t.Errorf("%d of 4 are settled", settled.Load())
				}
			})
		})
	}
}

// RabbitMQ closes the channel of a consumer that keeps a delivery for 30 minutes. The message becomes a delayed retry,
// because a return counts against the broker's delivery limit.
func TestPausedDeliveryIsGivenBackInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		down := func(int) (inbox.Outcome, error) { return inbox.Failed, errDown }

		d := newSettler(delays(), nil, down).one(t.Context(), &delivered{before: wire.Facts{Attempts: 3}})

		if !d.acked || d.wait != 5*time.Second || d.facts.Attempts != 3 {
			t.Errorf("%+v", d)
		}
		if kept := time.Since(start); kept < letter.MaxWait || kept > letter.MaxWait+time.Minute {
			t.Errorf("kept for %s", kept)
		}
	})
}

// If all of the last messages died, the consumer pauses. It lets one message run at a time, and
// resumes after the first one that succeeds.
func TestConsumerPausesAfterManyDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fixed := false
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			if fixed {
				return inbox.Processed, nil
			}
			return inbox.Failed, inbox.Permanent(errBroken)
		})
		spent := func(n int) time.Duration {
			start := time.Now()
			for range n {
				if d := s.one(t.Context(), &delivered{}); !d.acked {
					t.Fatalf("%+v", d)
				}
			}
			return time.Since(start)
		}
		if d := spent(deadLetterLimit); d != 0 {
			t.Fatalf("paused for %s before %d dead letters in a row", d, deadLetterLimit)
		}
		if d := spent(5); d < 100*time.Millisecond {
			t.Error("not paused after a row of dead letters")
		}
		fixed = true
		spent(1)
		if d := spent(100); d != 0 {
			t.Error("still paused after a message succeeded")
		}
	})
}

// While a consumer has stopped because all of its messages die, those that it tries go to a retry queue. None of them
// becomes a dead letter, or the rest of the queue would follow one by one. A good message behind bad ones is reached.
func TestStoppedConsumerMakesNoMoreDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		good := &delivered{}
		s := newSettler(delays(), nil, nil)
		s.once = func(_ context.Context, _ *inbox.Claim, m Message, _ func(context.Context) error) (inbox.Outcome, error) {
			if m == good {
				return inbox.Processed, nil
			}
			return inbox.Failed, inbox.Permanent(errBroken)
		}
		for range deadLetterLimit {
			if d := s.one(t.Context(), &delivered{}); d.letter.Reason == nil {
				t.Fatalf("%+v", d)
			}
		}
		for range 10 {
			d := s.one(t.Context(), &delivered{before: wire.Facts{Attempts: 3, Waits: 4}})
			if !d.acked || d.letter.Reason != nil || d.wait != 2*time.Minute || d.facts.Attempts != 3 || d.facts.Waits != 5 {
				t.Fatalf("%+v", d)
			}
		}
		if d := s.one(t.Context(), &delivered{before: wire.Facts{Waits: maxWaits}}); d.letter.Reason == nil {
			t.Errorf("it waits forever: %+v", d)
		}
		if s.one(t.Context(), good); s.breaker("c").paused() != nil {
			t.Error("still stopped after a message succeeded")
		}
		if d := s.one(t.Context(), &delivered{before: wire.Facts{Waits: 5}}); d.letter.Reason == nil {
			t.Errorf("a bad message among good ones is no dead letter: %+v", d)
		}
	})
}

// Messages without a key, duplicates and skipped ones are successes, too: a bad message now and
// then must not slow a healthy consumer down.
func TestEverySuccessEndsTheRowOfDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, good := range []inbox.Outcome{inbox.Processed, inbox.Duplicate, inbox.Unclaimed} {
			n := 0
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
				if n++; n%2 == 0 {
					return good, nil
				}
				return inbox.Failed, inbox.Permanent(errBroken)
			})
			start := time.Now()
			for range 5 * deadLetterLimit {
				s.one(t.Context(), &delivered{})
			}
			if time.Since(start) != 0 {
				t.Errorf("%s: paused for %s", good, time.Since(start))
			}
		}
	})
}

// Messages without a key and conflicts are the producer's fault, and a redriven message is
// expected to fail: they do not pause the consumer.
func TestOnlyFailuresOfTheHandlerPauseTheConsumer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		for name, c := range map[string]struct {
			out    inbox.Outcome
			err    error
			before wire.Facts
		}{
			"no key":   {inbox.Failed, inbox.Permanent(inbox.ErrNoKey), wire.Facts{}},
			"conflict": {inbox.Conflict, inbox.ErrConflict, wire.Facts{}},
			"redriven": {inbox.Failed, inbox.Permanent(errBroken), wire.Facts{Redriven: true}},
		} {
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return c.out, c.err })
			for range 2 * deadLetterLimit {
				if d := s.one(t.Context(), &delivered{before: c.before}); d.letter.Reason == nil {
					t.Fatalf("%s: %+v", name, d)
				}
			}
			if time.Since(start) != 0 {
				t.Errorf("%s: paused for %s", name, time.Since(start))
			}
		}
	})
}

// A probe that has its claim lets the others continue, no matter how long its handler takes.
func TestSlowProbeDoesNotStopOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(time.Minute)
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			if time.Now().Before(back) {
				return inbox.Failed, errDown
			}
			return inbox.Processed, nil
		})
		var wg sync.WaitGroup
		var first atomic.Bool
		for range 6 {
			wg.Go(func() {
				s.Delivery(t.Context(), "c", new(inbound.Delivery), &delivered{}, func(context.Context) error {
					if first.CompareAndSwap(false, true) {
						<-time.After(time.Hour)
					} else if late := time.Since(back); late > time.Minute {
						t.Errorf("waited %s behind the probe", late)
					}
					return nil
				}).Settle()
			})
		}
		wg.Wait()
	})
}

// A mistake in the SQL of one message's handler does not stop others. Once others succeed, it is that
// message's own fault. As long as none succeeds, it makes no dead letter.
func TestConfigurationErrorInsideTheHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own := &inbox.Error{Op: "handle", Class: driver.Config, Claimed: true, Err: errors.New("no such column")}
		fixed := time.Now().Add(10 * time.Minute)
		var runs atomic.Int64
		s := newSettler(withAttempts(1), nil, func(int) (inbox.Outcome, error) {
			runs.Add(1)
			if time.Now().Before(fixed) {
				return inbox.Failed, own
			}
			return inbox.Processed, nil
		})
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() {
				if d := s.one(t.Context(), &delivered{}); !d.acked || d.letter.Reason != nil {
					t.Errorf("%+v", d)
				}
			})
		}
		wg.Wait()
		if n := runs.Load(); n > 400 { // the claim of a probe proves nothing
			t.Errorf("%d runs in 10 minutes", n)
		}

		bad := &delivered{}
		s.once = func(_ context.Context, _ *inbox.Claim, m Message, _ func(context.Context) error) (inbox.Outcome, error) {
			if m == bad {
				return inbox.Failed, own
			}
			return inbox.Processed, nil
		}
		wg.Go(func() { s.one(t.Context(), bad) })
		synctest.Wait()
		start := time.Now()
		for range 20 {
			s.one(t.Context(), &delivered{})
		}
		if waited := time.Since(start); waited > 5*time.Second {
			t.Errorf("good messages waited %s", waited)
		}
		wg.Wait()
		if !errors.Is(bad.letter.Reason, own) || time.Since(start) > time.Minute {
			t.Errorf("%+v after %s", bad, time.Since(start))
		}
	})
}

// While an operator pauses a consumer, nothing is counted, and the log has one line for the
// pause and one for its end.
func TestPausedByAnOperator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resumed := time.Now().Add(10 * time.Minute)
		lines := logged(t, delays(), &delivered{before: wire.Facts{Attempts: 9}}, func(attempt int) (inbox.Outcome, error) {
			if attempt != 10 {
				t.Errorf("attempt %d", attempt)
			}
			if time.Now().Before(resumed) {
				return inbox.Failed, errPaused
			}
			return inbox.Processed, nil
		})
		if len(lines) != 2 || !strings.Contains(lines[0], "ann") || !strings.Contains(lines[1], "resumed") {
			t.Errorf("log:\n%s", strings.Join(lines, "\n"))
		}
	})
}

// The database goes away a second time while the handler of the first probe still runs. The
// others do not wait for that handler.
func TestSlowProbeDoesNotStopTheNextProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			if at := time.Since(start); at < time.Minute || at > 2*time.Minute && at < 3*time.Minute {
				return inbox.Failed, errDown
			}
			return inbox.Processed, nil
		})
		var wg sync.WaitGroup
		wg.Go(func() {
			s.Delivery(t.Context(), "c", new(inbound.Delivery), &delivered{}, func(context.Context) error { time.Sleep(time.Hour); return nil }).Settle()
		})
		time.Sleep(150 * time.Second)
		s.one(t.Context(), &delivered{})
		if at := time.Since(start); at > 4*time.Minute {
			t.Errorf("settled after %s", at)
		}
		wg.Wait()
	})
}

// A table of the handler is missing: the waits between two probes grow, although each of them gets
// its claim.
func TestConfigurationErrorOfAllHandlersIsNoHotLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		var runs atomic.Int64
		s := newSettler(delays(), nil, nil)
		s.once = func(ctx context.Context, _ *inbox.Claim, _ Message, handle func(context.Context) error) (inbox.Outcome, error) {
			runs.Add(1)
			_ = handle(ctx) // it has its claim
			time.Sleep(time.Millisecond)
			return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Config, Claimed: true, Err: errBroken}
		}
		const places = 8
		var wg sync.WaitGroup
		for range places {
			wg.Go(func() { s.one(ctx, &delivered{}) })
		}
		wg.Wait()
		if n := runs.Load(); n > 600*places { // one round per second
			t.Errorf("%d runs in 10 minutes", n)
		}
	})
}

// The handler does not run for a duplicate. So duplicates do not show that a configuration error
// is the fault of one message.
func TestDuplicatesMakeNoDeadLetterOfAConfigurationError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fixed, bad := time.Now().Add(10*time.Minute), &delivered{}
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			if time.Now().Before(fixed) {
				return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Config, Claimed: true, Err: errBroken}
			}
			return inbox.Processed, nil
		})
		duplicates := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Duplicate, nil })
		duplicates.breakers = s.breakers
		duplicates.breaker("c")
		var wg sync.WaitGroup
		wg.Go(func() { s.one(t.Context(), bad) })
		for range 100 {
			time.Sleep(time.Second)
			duplicates.one(t.Context(), &delivered{})
		}
		wg.Wait()
		if !bad.acked || bad.letter.Reason != nil {
			t.Errorf("%+v", bad)
		}
	})
}

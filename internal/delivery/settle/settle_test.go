package settle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestAttemptsCountOverDeliveries(t *testing.T) {
	p := delays()
	d := newSettler(p, nil, func(attempt int) (inbox.Outcome, error) {
		if attempt != p.MaxAttempts {
			t.Errorf("attempt %d", attempt)
		}
		return inbox.Failed, errBroken
	}).one(t.Context(), &delivered{before: wire.Facts{Attempts: p.MaxAttempts - 1}})
	if d.letter.Attempts != p.MaxAttempts {
		t.Fatalf("%+v", d)
	}
}

func TestATrialEndsWithTheFirstFailureOfItsHandler(t *testing.T) {
	for name, trial := range map[string]struct {
		err  error
		dead bool
	}{"handler": {errBroken, true}, "commit without an answer": {errUnknown, false}, "undone by the database": {errUndone, false}} {
		synctest.Test(t, func(t *testing.T) {
			calls := 0
			d := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
				if calls++; calls > 1 {
					return inbox.Processed, nil
				}
				return inbox.Failed, trial.err
			}).one(t.Context(), &delivered{before: wire.Facts{Redriven: true, Trial: true}})
			if dead := d.letter.Reason != nil; dead != trial.dead || !d.acked || dead != (calls == 1) {
				t.Errorf("%s: dead %v after %d calls", name, dead, calls)
			}
		})
	}
}

// A service that is away for 20 s must not delay a message for minutes.
func TestDelaysFitShortOutages(t *testing.T) {
	p := delays()
	waited, attempts := time.Duration(0), 0
	for waited < 20*time.Second {
		attempts++
		waited += p.decide(runResult{outcome: inbox.Failed, err: errBroken, attempts: attempts}).wait
	}
	if waited > time.Minute {
		t.Errorf("waited %s for a service that was away for 20 s", waited)
	}
	for ; attempts < p.MaxAttempts-1; attempts++ {
		waited += p.decide(runResult{outcome: inbox.Failed, err: errBroken, attempts: attempts + 1}).wait
	}
	if waited < 3*time.Hour {
		t.Errorf("gives up after %s", waited)
	}
}

func TestWhatTheDatabaseUndidIsNoAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		d := newSettler(delays(), nil, func(attempt int) (inbox.Outcome, error) {
			calls++
			if attempt != 1 {
				t.Errorf("attempt %d in call %d", attempt, calls)
			}
			if calls < 4 {
				return inbox.Failed, errUndone
			}
			return inbox.Processed, nil
		}).one(t.Context(), &delivered{})
		if !d.acked || calls != 4 {
			t.Fatalf("%+v after %d calls", d, calls)
		}
	})
}

// A handler that loses its connection each time (a server with a short limit for idle
// transactions) must not run forever.
func TestUnknownCommitsAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, err := range map[string]error{"unknown": errUnknown, "lost": &inbox.Error{Class: driver.Down, Claimed: true, Err: errBroken}} {
			p, calls, facts := delays(), 0, wire.Facts{}
			s := newSettler(p, nil, func(int) (inbox.Outcome, error) { calls++; return inbox.Failed, err })
			for range 100 {
				d := s.one(t.Context(), &delivered{before: facts})
				if d.letter.Reason != nil {
					break
				}
				facts = d.facts
			}
			if calls > p.MaxAttempts+1 {
				t.Errorf("%s: %d runs, MaxAttempts is %d", name, calls, p.MaxAttempts)
			}
		}
	})
}

// The last attempt may have been committed: the next claim finds out.
func TestUnknownCommitOfTheLastAttemptIsNoDeadLetter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := delays()
		d := newSettler(p, nil, func(attempt int) (inbox.Outcome, error) {
			if attempt > p.MaxAttempts {
				return inbox.Duplicate, nil
			}
			return inbox.Failed, errUnknown
		}).one(t.Context(), &delivered{before: wire.Facts{Attempts: p.MaxAttempts - 1}})
		if !d.acked || d.letter.Reason != nil {
			t.Fatalf("%+v", d)
		}
	})
}

func TestShutdownGivesWaitingDeliveriesBack(t *testing.T) {
	for name, err := range map[string]error{"retry": errUnknown, "wait": errUndone, "pause": errDown} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				done := make(chan *delivered)
				go func() {
					done <- newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, err }).one(ctx, &delivered{})
				}()
				synctest.Wait()
				start := time.Now()
				cancel()
				if d := <-done; !d.settled || d.acked || time.Since(start) != 0 {
					t.Fatalf("%+v after %s", d, time.Since(start))
				}
			})
		})
	}
}

func TestARetryThatCannotBeStoredIsADeadLetter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gone := errors.New("no such queue")
		d := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, errBroken }).one(t.Context(),
			&delivered{delay: func(time.Duration) error { return gone }})
		if !d.acked || !errors.Is(d.letter.Reason, errBroken) || !strings.Contains(d.letter.Reason.Error(), "its retry could not be stored") {
			t.Errorf("%+v", d)
		}
	})
}

// A dead letter queue that is full must not stop good messages: the bad ones wait in a retry
// queue.
func TestDeadLetterQueueThatAcceptsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, full := time.Now(), errors.New("queue is full")
		d := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, inbox.Permanent(errBroken) }).one(t.Context(),
			&delivered{dead: func() error { return full }})
		if !d.acked || d.wait != time.Hour || time.Since(start) > 30*time.Second {
			t.Errorf("%+v after %s", d, time.Since(start))
		}
		// If the retry is refused, too, it stays until the dead letter queue accepts it.
		start = time.Now()
		d = newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, inbox.Permanent(errBroken) }).one(t.Context(),
			&delivered{delay: func(time.Duration) error { return full }, dead: func() error {
				if time.Since(start) < time.Hour {
					return full
				}
				return nil
			}})
		if !d.acked || d.letter.Reason == nil {
			t.Errorf("%+v", d)
		}
	})
}

// A broker that takes no message for a while (a memory alarm, for instance) says nothing about the
// retry queue. So the message waits for its retry, and is no dead letter.
func TestRetryWaitsForTheBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, unsent := time.Now(), broker.NotSent.Errorf("not sent")
		away := func() error {
			if time.Since(start) < 10*time.Minute {
				return unsent
			}
			return nil
		}
		d := newSettler(delays(), nil, func(int) (inbox.Outcome, error) { return inbox.Failed, errBroken }).one(t.Context(),
			&delivered{delay: func(time.Duration) error { return away() }, dead: away})
		if !d.acked || d.letter.Reason != nil || d.wait != DefaultDelays()[0] {
			t.Errorf("%+v", d)
		}
	})
}

func TestHooksSeeRetriesDeadLettersAndPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var seen []string
		note := func(what string) inbox.Hook {
			return func(_ context.Context, e inbox.Event) {
				seen = append(seen, fmt.Sprint(what, " ", e.Claim.Consumer, " ", e.Attempt, " ", e.Cause()))
			}
		}
		next := []error{errBroken, errDown, errDown, errPaused, inbox.Permanent(errBroken)}
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			err := next[0]
			next = next[1:]
			return inbox.Failed, err
		})
		s.hooks = inbox.Hooks{Delayed: note("delayed"), DeadLetter: note("dead")}
		s.stopped = func(_ string, why error) { seen = append(seen, "paused "+inbox.Event{Err: why}.Cause()) }
		for range 2 {
			s.one(t.Context(), &delivered{})
		}
		if want := []string{"delayed c 1 handler", "paused database", "paused operator", "paused ", "dead c 1 rejected"}; !slices.Equal(seen, want) {
			t.Errorf("got %q, want %q", seen, want)
		}
	})
}

// logged returns the lines that one delivery writes.
func logged(t *testing.T, p Policy, d *delivered, run func(attempt int) (inbox.Outcome, error)) []string {
	t.Helper()
	var out bytes.Buffer
	newSettler(p, slog.New(slog.NewTextHandler(&out, nil)), run).one(t.Context(), d)
	return strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
}

func TestLog(t *testing.T) {
	fail := func(int) (inbox.Outcome, error) { return inbox.Failed, errBroken }
	lose := func(int) (inbox.Outcome, error) {
		return inbox.Failed, &inbox.Error{Op: "handle", Class: driver.Down, Claimed: true, Err: errBroken}
	}
	for name, c := range map[string]struct {
		policy Policy
		before wire.Facts
		run    func(int) (inbox.Outcome, error)
		lines  []string // words of each line, with a comma between them
	}{
		"in place": {withAttempts(3), wire.Facts{}, lose, []string{"WARN,attempt=1,wait=,err=,broken", "WARN,attempt=2", "ERROR,became a dead letter,attempts=3"}},
		"delayed":  {delays(), wire.Facts{Attempts: 2}, fail, []string{"WARN,handler failed,attempts=3,wait=30s,err=broken"}},
		"panic":    {withAttempts(1), wire.Facts{}, func(int) (inbox.Outcome, error) { panic("boom") }, []string{"ERROR,handler panicked,stack=", "ERROR,became a dead letter,boom"}},
		"undone":   {delays(), wire.Facts{Waits: 2}, func(int) (inbox.Outcome, error) { return inbox.Later, errUndone }, []string{"INFO,message will be tried again,waits=3"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lines := logged(t, c.policy, &delivered{before: c.before}, c.run)
				if len(lines) != len(c.lines) {
					t.Fatalf("%d lines, want %d:\n%s", len(lines), len(c.lines), strings.Join(lines, "\n"))
				}
				for i, words := range c.lines {
					for word := range strings.SplitSeq(words, ",") {
						if !strings.Contains(lines[i], word) {
							t.Errorf("line %q has no %q", lines[i], word)
						}
					}
				}
			})
		})
	}
}

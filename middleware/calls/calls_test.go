package calls_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

var note = inbox.Note{Who: "test", Why: "the courier said so"}

// lost is an answer that never arrives, although the label is booked.
var lost = courier.Fault{Booked: true}

// TestCallTakesEffectOnce checks the usual case, and copies that come later.
func TestCallTakesEffectOnce(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{Timeout: time.Minute})
		if out, err := r.deliver(box, "1"); err != nil || out != inbox.Processed {
			r.Fatal(out, err)
		}
		if out, err := r.deliver(box, "1"); err != nil || out != inbox.Duplicate {
			r.Fatal(out, err)
		}
		r.labels("1", 1, 1)
		if c := r.call(); c.State != "done" || c.Requests != 1 || c.Consumer != consumer || c.Key != "1" {
			r.Errorf("%+v", c)
		}
		_, err := box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "1", Fingerprint: inbox.Fingerprint([]byte("other"))}, nil)
		if !errors.Is(err, inbox.ErrConflict) {
			r.Errorf("the same key with other content: %v", err)
		}
	})
}

// TestCopiesInTwoProcesses checks that a copy waits while another process makes the call.
func TestCopiesInTwoProcesses(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{Takes: 100 * time.Millisecond}, func(r *rig) {
		var wg sync.WaitGroup
		for range 2 {
			box := r.process(calls.Config{Timeout: testkit.Patience})
			wg.Go(func() {
				r.eventually("a settled copy", func() bool { _, err := r.deliver(box, "1"); return err == nil })
			})
		}
		wg.Wait()
		r.labels("1", 1, 1)
		if requests, _, _ := r.courier.Counts(); requests != 1 {
			r.Errorf("%d requests, want 1", requests)
		}
	})
}

// TestLostAnswer checks the three kinds of services.
func TestLostAnswer(t *testing.T) {
	t.Parallel()
	t.Run("honours keys", func(t *testing.T) {
		everywhere(t, courier.Config{Remembers: time.Hour}, func(r *rig) {
			r.courier.Next(lost, lost)
			box := r.process(calls.Config{Remembers: time.Hour})
			r.settle(box, "1", inbox.Processed)
			r.labels("1", 1, 1)
		})
	})
	t.Run("can be searched", func(t *testing.T) {
		everywhere(t, courier.Config{Search: true}, func(r *rig) {
			r.courier.Next(lost)
			box := r.process(calls.Config{Find: r.client.Find})
			r.settle(box, "1", inbox.Processed)
			r.labels("1", 1, 1)
			r.courier.Next(courier.Fault{}) // this time, nothing was booked
			r.settle(box, "2", inbox.Processed)
			r.labels("2", 1, 2)
		})
	})
	t.Run("neither", func(t *testing.T) {
		everywhere(t, courier.Config{}, func(r *rig) {
			r.courier.Next(lost)
			box := r.process(calls.Config{})
			r.acrossTimeouts("an uncertain call", func() bool {
				_, err := r.deliver(box, "1")
				return errors.Is(err, calls.ErrUncertain)
			})
			if _, err := r.deliver(box, "1"); !errors.Is(err, calls.ErrUncertain) {
				r.Errorf("a redrive before the decision: %v", err)
			}
			if n, err := r.ledger.CountUncertain(r.Context()); n != 1 || err != nil {
				r.Errorf("%d uncertain calls, %v", n, err)
			}
			r.labels("1", 1, 0)
		})
	})
}

// TestResolve checks what an operator can say about an uncertain call.
func TestResolve(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{})
		uncertain := func(order string, f courier.Fault) calls.Call {
			r.courier.Next(f)
			r.acrossTimeouts("an uncertain call", func() bool {
				_, err := r.deliver(box, order)
				return errors.Is(err, calls.ErrUncertain)
			})
			found, err := r.ledger.List(r.Context(), calls.Filter{Key: order, State: "uncertain"})
			testkit.Must(r, err)
			return found[0]
		}
		testkit.Must(r, r.ledger.ResolveMade(r.Context(), uncertain("1", lost).ID, []byte("label 1"), note))
		r.settle(box, "1", inbox.Processed)
		r.labels("1", 1, 1)
		call := uncertain("2", courier.Fault{})
		testkit.Must(r, r.ledger.ResolveNotMade(r.Context(), call.ID, note))
		r.settle(box, "2", inbox.Processed)
		r.labels("2", 1, 2)
		if err := r.ledger.ResolveNotMade(r.Context(), call.ID, note); !errors.Is(err, calls.ErrNotUncertain) {
			r.Errorf("resolved twice: %v", err)
		}
		if err := r.ledger.ResolveNotMade(r.Context(), call.ID, inbox.Note{}); err == nil || errors.Is(err, calls.ErrNotUncertain) {
			r.Errorf("resolved without a reason: %v", err)
		}
		// Only what was decided is in the list of changes.
		actions, err := private.Of(r.box).Actions(r.Context(), 10)
		testkit.Must(r, err)
		if len(actions) != 2 || actions[0].Action != "calls resolve" || actions[0].Key != "2" || actions[0].Consumer != consumer || actions[0].Why != note.Why {
			r.Errorf("list of changes %+v", actions)
		}
	})
}

// TestRedriveAfterTheServiceForgotTheKey checks that an old dead letter is not charged again.
func TestRedriveAfterTheServiceForgotTheKey(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{Remembers: time.Hour})
	r.courier.Next(lost)
	box := r.process(calls.Config{Remembers: time.Hour, Timeout: time.Minute})
	if _, err := r.deliver(box, "1"); err == nil {
		t.Fatal("the answer was not lost")
	}
	r.labels("1", 1, 0)
	r.courier.Forget()
	r.exec("UPDATE sekali_calls SET first_at = first_at - INTERVAL '1 hour', key_until = key_until - INTERVAL '1 hour', until_at = until_at - INTERVAL '1 hour'")
	if _, err := r.deliver(box, "1"); !errors.Is(err, calls.ErrUncertain) {
		t.Errorf("redriven: %v, want an uncertain call", err)
	}
	r.labels("1", 1, 0)
}

// TestNewPromise checks that a new Remembers or Find says nothing about an earlier request, which had no key.
func TestNewPromise(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{Remembers: time.Hour})
	before, after := r.process(calls.Config{}), r.process(calls.Config{Remembers: time.Hour})
	r.courier.Next(lost, lost)
	for _, order := range []string{"open", "uncertain"} {
		if _, err := r.deliver(before, order); err == nil {
			t.Fatal("the answer was not lost")
		}
	}
	uncertain := func(box *inbox.Inbox, order string) {
		r.acrossTimeouts("an uncertain call", func() bool {
			out, err := r.deliver(box, order)
			if err == nil {
				t.Fatalf("%s: %s", order, out)
			}
			return errors.Is(err, calls.ErrUncertain)
		})
	}
	uncertain(before, "uncertain")
	uncertain(after, "uncertain")
	uncertain(after, "open")
	r.labels("open", 1, 0)
	r.labels("uncertain", 1, 0)
}

// TestFindIsAddedLater checks that it settles old calls which it finds. If it finds nothing, the service may not have got
// the key with the old request.
func TestFindIsAddedLater(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{Search: true}, func(r *rig) {
		before := r.process(calls.Config{})
		r.courier.Next(lost, lost, lost)
		for _, order := range []string{"open", "uncertain", "not found"} {
			if _, err := r.deliver(before, order); err == nil {
				r.Fatal("the answer was not lost")
			}
		}
		r.acrossTimeouts("an uncertain call", func() bool { _, err := r.deliver(before, "uncertain"); return errors.Is(err, calls.ErrUncertain) })
		blind := r.process(calls.Config{Find: func(context.Context, string) (*message.Message, error) { return nil, nil }}) //nolint:nilnil // it finds nothing
		for range 2 {
			r.acrossTimeouts("an uncertain call", func() bool {
				out, err := r.deliver(blind, "not found")
				if err == nil {
					r.Fatal(out)
				}
				return errors.Is(err, calls.ErrUncertain)
			})
		}
		find := r.process(calls.Config{Find: r.client.Find})
		r.settle(find, "open", inbox.Processed)
		r.settle(find, "uncertain", inbox.Processed)
		for _, order := range []string{"open", "uncertain", "not found"} {
			r.labels(order, 1, 2)
		}
	})
}

// TestClockOfTheDatabaseJumps checks that the clock of the database alone ends no time.
func TestClockOfTheDatabaseJumps(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	t.Run("forward", func(t *testing.T) {
		r := newRig(t, "pgx", courier.Config{})
		r.courier.Next(lost)
		box := r.process(calls.Config{Timeout: time.Minute, Find: func(context.Context, string) (*message.Message, error) {
			t.Error("it was searched while the request could take effect")
			return nil, errors.New("too early")
		}})
		if _, err := r.deliver(box, "1"); err == nil {
			t.Fatal("the answer was not lost")
		}
		r.exec("UPDATE sekali_calls SET until_at = until_at - INTERVAL '1 hour', ahead = ahead + 3600000000")
		if out, err := r.deliver(box, "1"); out != inbox.Later {
			t.Errorf("%s, %v", out, err)
		}
	})
	t.Run("back", func(t *testing.T) {
		r := newRig(t, "pgx", courier.Config{Remembers: time.Hour})
		r.courier.Next(lost, lost)
		box := r.process(calls.Config{Remembers: time.Hour})
		if _, err := r.deliver(box, "1"); err == nil {
			t.Fatal("the answer was not lost")
		}
		r.courier.Forget()
		r.exec("UPDATE sekali_calls SET ahead = ahead - 3600000000") // an hour has passed, but not for the database
		r.acrossTimeouts("an uncertain call", func() bool { _, err := r.deliver(box, "1"); return errors.Is(err, calls.ErrUncertain) })
		r.labels("1", 1, 0)
	})
}

// TestRename checks that a consumer is renamed with its calls, or not at all.
func TestRename(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{})
		r.settle(box, "1", inbox.Processed)
		stopped := note
		stopped.Stopped = true
		if _, err := r.box.Rename(r.Context(), consumer, "carrier", stopped); err == nil {
			r.Fatal("the calls were left behind")
		}
		r.exec("ALTER TABLE sekali_calls RENAME TO gone")
		if _, err := r.ledger.Rename(r.Context(), r.box, consumer, "carrier", stopped); err == nil {
			r.Fatal("renamed without its calls")
		}
		r.exec("ALTER TABLE gone RENAME TO sekali_calls")
		if n, err := r.ledger.Rename(r.Context(), r.box, consumer, "carrier", stopped); err != nil || n != 1 {
			r.Errorf("moved %d claims, %v", n, err)
		}
		if c := r.call(); c.Consumer != "carrier" {
			r.Errorf("%+v", c)
		}
	})
}

// TestFailedStartBesideACall checks that a process which could not begin a call does not take the place of one that has.
func TestFailedStartBesideACall(t *testing.T) {
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{})
	log := &signal{logged: make(chan struct{})}
	failing, err := r.ledger.Inbox(r.box, r.outbox, answers, calls.Config{Logger: slog.New(slog.NewTextHandler(log, nil))})
	testkit.Must(t, err)
	testkit.Must(t, failing.Register(t.Context(), inbox.Consumer{Name: consumer, Queue: "courier.book", KeyRule: "message-id"}))
	box := r.process(calls.Config{Timeout: time.Minute})
	claim := inbox.Claim{Consumer: consumer, Key: "1"}
	_, err = box.Do(t.Context(), claim, func(context.Context) error { return calls.NotMade(errors.New("busy")) })
	if err == nil {
		t.Fatal("no error")
	}
	r.exec("CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE EXCEPTION ''refused''; END'")
	r.exec("CREATE TRIGGER refuse BEFORE UPDATE ON sekali_calls FOR EACH STATEMENT EXECUTE FUNCTION refuse()")
	var wg sync.WaitGroup
	wg.Go(func() {
		_, _ = failing.Do(t.Context(), claim, func(context.Context) error { return errors.New("called") })
	})
	<-log.logged
	r.exec("DROP TRIGGER refuse ON sekali_calls")
	out, err := box.Do(t.Context(), claim, func(context.Context) error {
		wg.Wait()
		_, err := box.Do(t.Context(), claim, func(context.Context) error {
			t.Error("a second call beside the first one")
			return nil
		})
		if err == nil {
			t.Error("a copy did not wait")
		}
		return nil
	})
	if err != nil || out != inbox.Processed {
		t.Errorf("%s, %v", out, err)
	}
}

// TestLockedCalls checks that the calls which a dead process has locked do not stop all others.
func TestLockedCalls(t *testing.T) {
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{})
	box := r.process(calls.Config{})
	const locked = 10 // more than the connections that calls use at once
	for i := range locked {
		r.courier.Next(lost)
		if _, err := r.deliver(box, fmt.Sprint(i)); err == nil {
			t.Fatal("the answer was not lost")
		}
	}
	dead, err := r.db.BeginTx(t.Context(), nil)
	testkit.Must(t, err)
	defer func() { _ = dead.Rollback() }()
	_, err = dead.ExecContext(t.Context(), "SELECT id FROM sekali_calls FOR UPDATE")
	testkit.Must(t, err)
	results := make(chan error, locked)
	for i := range locked {
		go func() {
			_, err := r.deliver(box, fmt.Sprint(i))
			results <- err
		}()
	}
	for range locked {
		if err := <-results; inbox.ClassOf(err) != driver.Transient {
			t.Errorf("a locked call: %v", err)
		}
	}
	r.settle(box, "other", inbox.Processed)
}

// TestLostRow checks that an answer is written although a failover has lost the row of its call.
func TestLostRow(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{})
		r.settle(box, "1", inbox.Processed)
		ctx, cancel := context.WithTimeout(r.Context(), testkit.Patience)
		defer cancel()
		out, err := box.Do(ctx, inbox.Claim{Consumer: consumer, Key: "2"}, func(context.Context) error {
			r.exec("DELETE FROM sekali_calls WHERE state = 'open'")
			return nil
		})
		if err != nil || out != inbox.Processed {
			r.Errorf("%s, %v", out, err)
		}
	})
}

// TestPurgeBetweenAnswerAndRedrive checks that either the claim or the call is enough.
func TestPurgeBetweenAnswerAndRedrive(t *testing.T) {
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{})
	box := r.process(calls.Config{})
	r.settle(box, "1", inbox.Processed)
	r.exec("DELETE FROM processed_messages")
	if out, err := r.deliver(box, "1"); err != nil {
		t.Errorf("after a purge of the claims: %s, %v", out, err)
	}
	r.exec("UPDATE sekali_calls SET until_at = until_at - INTERVAL '1 hour'")
	if n, err := r.ledger.Purge(r.Context(), time.Minute); err != nil || n != 1 {
		t.Errorf("purged %d calls, want 1 (%v)", n, err)
	}
	if out, err := r.deliver(box, "1"); err != nil || out != inbox.Duplicate {
		t.Errorf("after a purge of the calls: %s, %v", out, err)
	}
	r.labels("1", 1, 1)
}

// TestPurgeKeepsOpenCalls checks that only calls with a committed answer are purged.
func TestPurgeKeepsOpenCalls(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{})
		r.courier.Next(lost)
		_, _ = r.deliver(box, "1")
		r.settle(box, "2", inbox.Processed)
		r.acrossTimeouts("an uncertain call", func() bool { _, err := r.deliver(box, "1"); return errors.Is(err, calls.ErrUncertain) })
		if n, err := r.ledger.Purge(r.Context(), time.Millisecond); err != nil || n != 1 {
			r.Errorf("purged %d calls, want 1 (%v)", n, err)
		}
		if c := r.call(); c.State != "uncertain" {
			r.Errorf("%+v", c)
		}
	})
}

// TestNotMade checks when the next attempt has a new key.
func TestNotMade(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{})
	box := r.process(calls.Config{Remembers: time.Hour})
	var keys []string
	attempt := func(err error) {
		r.acrossTimeouts("an attempt", func() bool {
			ran := false
			_, _ = box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
				ran, keys = true, append(keys, calls.Key(ctx))
				return err
			})
			return ran
		})
	}
	failed := errors.New("failed")
	attempt(calls.NotMade(failed))
	attempt(failed)
	attempt(calls.NotMade(failed)) // says nothing about the request before it
	attempt(nil)
	if keys[0] == keys[1] || keys[1] != keys[2] || keys[2] != keys[3] {
		t.Errorf("keys %q", keys)
	}
}

// TestLateAnswer checks that an answer after the deadline counts, even for a call that is uncertain already.
func TestLateAnswer(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box := r.process(calls.Config{Timeout: timeout})
		other := r.process(calls.Config{})
		out, err := box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "1", Fingerprint: inbox.Fingerprint([]byte("1"))}, func(context.Context) error {
			r.eventually("an uncertain call", func() bool { _, err := r.deliver(other, "1"); return errors.Is(err, calls.ErrUncertain) })
			return nil
		})
		if err != nil || out != inbox.Processed || r.call().State != "done" {
			r.Errorf("%s, %v, %+v", out, err, r.call())
		}
		r.labels("1", 0, 0)
	})
}

// signal is a log that says when it got its first line.
type signal struct {
	once   sync.Once
	logged chan struct{}
}

func (s *signal) Write(p []byte) (int, error) {
	s.once.Do(func() { close(s.logged) })
	return len(p), nil
}

// TestAnswerIsKeptWhileTheDatabaseFails checks that an answer is written later, and the call not repeated.
func TestAnswerIsKeptWhileTheDatabaseFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		log := &signal{logged: make(chan struct{})}
		box, err := r.ledger.Inbox(r.box, r.outbox, answers, calls.Config{Timeout: testkit.Patience, Logger: slog.New(slog.NewTextHandler(log, nil))})
		testkit.Must(r, err)
		testkit.Must(r, box.Register(r.Context(), inbox.Consumer{Name: consumer, Queue: "courier.book", KeyRule: "message-id"}))
		var wg sync.WaitGroup
		wg.Go(func() {
			<-log.logged
			r.exec("ALTER TABLE gone RENAME TO sekali_outbox")
		})
		out, err := box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
			answer, err := r.client.Book(ctx, "1")
			testkit.Must(r, err)
			r.exec("ALTER TABLE sekali_outbox RENAME TO gone")
			answer.SetContext(ctx)
			return r.outbox.Publish(answers, answer)
		})
		wg.Wait()
		if err != nil || out != inbox.Processed {
			r.Errorf("%s, %v", out, err)
		}
		r.labels("1", 1, 1)
	})
}

// TestAnswersOfTheService checks what becomes of each answer that a real service gives.
func TestAnswersOfTheService(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		fault            courier.Fault
		remembers        time.Duration
		requests, labels int
	}{
		"429 with Retry-After":          {courier.Fault{Status: http.StatusTooManyRequests, RetryAfter: 1}, 0, 2, 1},
		"503":                           {courier.Fault{Status: http.StatusServiceUnavailable}, 0, 2, 1},
		"422":                           {courier.Fault{Status: http.StatusUnprocessableEntity}, 0, 1, 0},
		"500 after the label is booked": {courier.Fault{Status: http.StatusInternalServerError, Booked: true}, time.Hour, 2, 1},
		"dies in the middle":            {lost, time.Hour, 3, 1}, // net/http sends the request again by itself
		"409":                           {courier.Fault{Status: http.StatusConflict}, time.Hour, 2, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "sqlite", courier.Config{Remembers: test.remembers})
			r.courier.Next(test.fault)
			box := r.process(calls.Config{Remembers: test.remembers})
			r.settle(box, "1", inbox.Processed)
			r.labels("1", test.labels, 1)
			if requests, _, _ := r.courier.Counts(); requests > test.requests {
				t.Errorf("%d requests, want %d", requests, test.requests)
			}
		})
	}
}

// TestSlowAnswer checks a service that answers after the deadline.
func TestSlowAnswer(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "pgx", courier.Config{Remembers: time.Hour, Takes: 3 * timeout})
	box := r.process(calls.Config{Remembers: time.Hour, Timeout: timeout})
	if _, err := r.deliver(box, "1"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v, want the deadline", err)
	}
	r.settle(box, "1", inbox.Processed)
	r.labels("1", 1, 1)
}

// TestServiceIsAway checks that no key is used up while there is no connection.
func TestServiceIsAway(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	r.courier.Stop()
	for range 3 {
		if _, err := r.deliver(box, "1"); err == nil || errors.Is(err, calls.ErrUncertain) {
			t.Errorf("%v, want a failed connection", err)
		}
	}
	_, err := r.courier.Start(r.addr)
	testkit.Must(t, err)
	r.settle(box, "1", inbox.Processed)
	r.labels("1", 1, 1)
}

// TestSecondRequestOfAHandler checks that a failed connection says nothing about an earlier request.
func TestSecondRequestOfAHandler(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	claim := inbox.Claim{Consumer: consumer, Key: "1"}
	_, err := box.Do(t.Context(), claim, func(ctx context.Context) error {
		_, err := r.client.Book(ctx, "1")
		testkit.Must(t, err)
		r.courier.Stop()
		_, err = r.client.Book(ctx, "1, second part")
		return err
	})
	if err == nil {
		t.Fatal("the second request did not fail")
	}
	_, err = r.courier.Start(r.addr)
	testkit.Must(t, err)
	r.acrossTimeouts("an uncertain call", func() bool {
		_, err := box.Do(t.Context(), claim, func(context.Context) error { return errors.New("called again") })
		return errors.Is(err, calls.ErrUncertain)
	})
	r.labels("1", 1, 0)
}

// TestRestartedServiceClosesKeptConnections checks that this makes no call uncertain.
func TestRestartedServiceClosesKeptConnections(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	for _, order := range []string{"1", "2", "3"} {
		if out, err := r.deliver(box, order); err != nil {
			t.Fatal(out, err)
		}
		r.courier.Stop()
		_, err := r.courier.Start(r.addr)
		testkit.Must(t, err)
	}
	r.labels("3", 1, 3)
}

// TestKindOfConsumer checks that a queue does not change between handlers with and without calls by mistake.
func TestKindOfConsumer(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	plain := inbox.Consumer{Name: consumer, Queue: "courier.book", KeyRule: "message-id"}
	testkit.Must(t, r.box.Register(t.Context(), plain))
	testkit.Must(t, r.once(r.box, "old"))
	box, err := r.ledger.Inbox(r.box, r.outbox, answers, calls.Config{})
	testkit.Must(t, err)
	if err := box.Register(t.Context(), plain); err == nil {
		t.Fatal("a consumer changed its kind, and old processes may still run")
	}
	rule := "call message-id"
	_, err = r.box.Change(t.Context(), consumer, inbox.Change{KeyRule: &rule}, inbox.Note{Who: "test", Why: "all old processes are stopped"})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), plain))
	if out, err := r.deliver(box, "old"); err != nil || out != inbox.Duplicate {
		t.Errorf("a message that the old kind has handled: %s, %v", out, err)
	}
	r.labels("old", 0, 0)
	if err := r.box.Register(t.Context(), plain); err == nil {
		t.Error("the consumer changed back by itself")
	}
}

// TestLatePublish checks that a message which is published too late is refused, not lost.
func TestLatePublish(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	late := message.NewMessage("late", nil)
	_, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
		late.SetContext(ctx)
		return nil
	})
	testkit.Must(t, err)
	if err := r.outbox.Publish(answers, late); err == nil {
		t.Error("it was accepted, and nothing will write it")
	}
}

// TestAnswerThatIsRefused checks that an answer which can never be written does not stay in the process.
func TestAnswerThatIsRefused(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	box := r.process(calls.Config{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	defer time.AfterFunc(testkit.Patience, cancel).Stop()
	_, err := box.Do(ctx, inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
		twins := []*message.Message{message.NewMessage("a", nil), message.NewMessage("b", nil)}
		for _, msg := range twins {
			msg.Metadata.Set("event_id", "same")
			msg.SetContext(ctx)
		}
		return r.outbox.Publish(answers, twins...)
	})
	if inbox.ClassOf(err) != driver.Permanent {
		t.Errorf("%v, want a dead letter", err)
	}
}

// TestDoneBeforeSekaliWasInUse checks that Config.Already is asked before the call.
func TestDoneBeforeSekaliWasInUse(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	var err error
	r.box, err = sqliteinbox.Open(t.Context(), r.db, sqliteinbox.Config{Config: inbox.Config{
		Service: "shop",
		Already: func(_ context.Context, c inbox.Claim) (bool, error) { return c.Key == "old", nil },
	}})
	testkit.Must(t, err)
	box := r.process(calls.Config{})
	r.settle(box, "old", inbox.Duplicate)
	r.settle(box, "new", inbox.Processed)
	r.labels("old", 0, 1)
	r.labels("new", 1, 1)
}

func (r *rig) once(box *inbox.Inbox, key string) error {
	_, err := box.Do(r.Context(), inbox.Claim{Consumer: consumer, Key: key}, func(context.Context) error { return nil })
	return err
}

func (r *rig) exec(statement string) { r.Helper(); testkit.Exec(r, r.db, statement) }

// TestBatchOfCalls checks that no call is made in the transaction of a batch: it would be made again if that fails.
func TestBatchOfCalls(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	done, err := r.process(calls.Config{}).DoBatch(t.Context(), consumer, []inbox.Claim{{Key: "1"}}, func(context.Context, []int) error {
		t.Error("a handler that makes calls ran in a batch")
		return nil
	})
	testkit.Must(t, err)
	if done[0] {
		t.Error("the message counts as handled")
	}
}

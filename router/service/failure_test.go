package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

type dyingPayment struct {
	ID  string `json:"id"`
	How string `json:"how"`
}

var (
	dyingPayments = service.Topic[dyingPayment]{Name: "payment.due"}
	cancellations = service.Topic[dyingPayment]{Name: "order.cancelled"}
	errNoFunds    = errors.New("no funds")
)

// till has payments that fail as their field How says, and a failure handler that cancels them.
type till struct {
	*service.App

	t    *testing.T
	pool *sql.DB
}

func newTill(t *testing.T, db inbox.Database, c service.Config) till {
	t.Helper()
	c.Name = "shop"
	c.Logger = slog.New(slog.DiscardHandler)
	c.Router.Stack.Delays = []time.Duration{time.Millisecond}
	testkit.Exec(t, db.Pool, "CREATE TABLE notes (note text)")

	return till{App: open(t, db, service.InProcess, c), t: t, pool: db.Pool}
}

func (s till) note(ctx context.Context, text string) error {
	_, err := txn.From(ctx).Exec(ctx, "INSERT INTO notes VALUES ('"+text+"')")
	return err
}

func (s till) notes(text string) int { return count(s.t, s.pool, "notes WHERE note = '"+text+"'") }

func (s till) pay(ctx context.Context, p dyingPayment) error {
	if err := s.note(ctx, "paid "+p.ID); err != nil {
		return err
	}

	switch p.How {
	case "permanently", "twice":
		return service.Permanent(errNoFunds)
	case "pending":
		return service.NotYet(errNoFunds, time.Millisecond)
	case "panic":
		panic(errNoFunds)
	case "again":
		return errNoFunds
	}

	return nil
}

func (s till) cancel(ctx context.Context, p dyingPayment, cause error) error {
	if !strings.Contains(cause.Error(), errNoFunds.Error()) {
		s.t.Errorf("the failure handler got %v", cause)
	}
	if err := errors.Join(s.note(ctx, "cancelled "+p.ID), cancellations.Publish(ctx, s.App, p)); err != nil || p.How != "twice" {
		return err
	}

	return errors.New("the order is locked")
}

func (s till) handleCancellations() {
	service.Handle(s.App, cancellations, func(ctx context.Context, p dyingPayment) error { return s.note(ctx, "told "+p.ID) }, s.options())
}

func (s till) options() service.Options { return service.Options{MaxAttempts: 3} }

func (s till) send(hows ...string) {
	for _, how := range hows {
		topic := dyingPayments
		topic.EventID = func(p dyingPayment) string { return p.ID }
		testkit.Must(s.t, s.InTx(s.t.Context(), func(ctx context.Context) error {
			return topic.Publish(ctx, s.App, dyingPayment{ID: how, How: how})
		}))
	}
}

func (s till) awaitIdle(letters int) {
	s.t.Helper()
	until(s.t, "all messages have ended", func() bool {
		return count(s.t, s.pool, "sekali_dead_letters") >= letters &&
			testkit.Count(s.t, s.pool, "SELECT (SELECT count(*) FROM sekali_queued) + (SELECT count(*) FROM sekali_outbox)") == 0
	})
	if n := count(s.t, s.pool, "sekali_dead_letters"); n != letters {
		s.t.Errorf("%d dead letters, want %d", n, letters)
	}
}

func (s till) wantNotes(n int, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if got := s.notes(text); got != n {
			s.t.Errorf("%q is noted %d times, want %d", text, got, n)
		}
	}
}

func TestAFailureHandlerTakesEffectOnceInPlaceOfALetter(t *testing.T) {
	t.Parallel()
	for name, open := range untunedStores {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTill(t, open(t), service.Config{})
			o := s.options()
			o.OnFailure = dyingPayments.OnFailure(s.cancel)
			service.Handle(s.App, dyingPayments, s.pay, o)
			s.handleCancellations()
			start(t, s.App)

			hows := []string{"permanently", "pending", "panic", "again"}
			for range 2 {
				s.send(hows...)
				s.send("well")
				for _, how := range hows {
					until(t, how+" is told", func() bool { return s.notes("told "+how) > 0 })
				}
				s.awaitIdle(0)
			}

			s.wantNotes(1, "paid well")
			for _, how := range hows {
				s.wantNotes(0, "paid "+how)
				s.wantNotes(1, "cancelled "+how, "told "+how)
			}
		})
	}
}

func TestWhatAFailureHandlerCannotEndBecomesALetter(t *testing.T) {
	t.Parallel()
	s := newTill(t, sqlite(t), service.Config{})
	service.Handle(s.App, dyingPayments, s.pay, service.Options{Key: "json:/id", OnFailure: dyingPayments.OnFailure(s.cancel)})
	s.handleCancellations()
	start(t, s.App)

	s.send("well", "twice")
	until(t, "one is paid", func() bool { return s.notes("paid well") == 1 })
	send(t, s.App, dyingPayments.Name, `{"id":"well","how":"permanently"}`, `{"id":"unreadable","how":7}`)
	s.awaitIdle(3)

	if n := count(t, s.pool, "notes"); n != 1 {
		t.Errorf("%d notes, want only the payment", n)
	}
	if count(t, s.pool, "sekali_dead_letters WHERE error_text LIKE '%no funds%failure handler%the order is locked%'") != 1 {
		t.Error("no letter has both errors")
	}
}

func TestAFailureHandlerReplacesOnlyTheHandlerThatHasFailed(t *testing.T) {
	t.Parallel()
	s := newTill(t, sqlite(t), service.Config{Exchange: "events"})
	audit := func(ctx context.Context, p dyingPayment) error {
		if p.How == "unaudited" {
			return service.Permanent(errors.New("the audit is broken"))
		}
		return s.note(ctx, "audited "+p.ID)
	}
	service.Handle(s.App, dyingPayments, s.pay, service.Options{MaxAttempts: 3, OnFailure: dyingPayments.OnFailure(s.cancel)})
	service.Handle(s.App, service.Topic[dyingPayment]{Name: "payment.#"}, audit, service.Options{MaxAttempts: 3, Match: service.MatchAll})
	s.handleCancellations()
	start(t, s.App)

	s.send("permanently", "unaudited")
	until(t, "one is told", func() bool { return s.notes("told permanently") == 1 })
	s.awaitIdle(1)

	s.wantNotes(1, "cancelled permanently", "audited permanently")
	s.wantNotes(0, "paid permanently", "paid unaudited", "cancelled unaudited")
}

func TestAFailureHandlerEndsACallUnlessItIsUncertain(t *testing.T) {
	t.Parallel()
	for name, open := range untunedStores {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTill(t, open(t), service.Config{})
			var requests atomic.Int32
			charge := func(_ context.Context, p dyingPayment) (struct{}, error) {
				requests.Add(1)
				switch p.How {
				case "uncertain":
					return struct{}{}, service.Permanent(errNoFunds)
				case "pending":
					return struct{}{}, service.NotYet(calls.NotMade(errNoFunds), time.Millisecond)
				}
				return struct{}{}, calls.NotMade(errNoFunds)
			}
			o := s.options()
			o.OnFailure = dyingPayments.OnFailure(s.cancel)
			service.HandleCall(s.App, dyingPayments, service.Topic[struct{}]{}, charge, service.CallConfig{}, o)
			s.handleCancellations()
			start(t, s.App)

			s.send("again", "pending", "uncertain")
			until(t, "two are told", func() bool { return s.notes("told again")+s.notes("told pending") == 2 })
			s.awaitIdle(1)
			before := requests.Load()

			s.send("again", "pending")
			s.awaitIdle(1)
			s.wantNotes(1, "cancelled again", "cancelled pending")
			s.wantNotes(0, "cancelled uncertain")
			if after := requests.Load(); after != before || count(t, s.pool, "sekali_calls WHERE state = 'open'") != 0 {
				t.Errorf("the resends have made %d requests, or a call is still open", after-before)
			}
		})
	}
}

func TestTheCircuitBreakerKeepsABadDeployFromCancellingAllOrders(t *testing.T) {
	t.Parallel()
	s := newTill(t, sqlite(t), service.Config{Concurrency: 1})
	broken := func(context.Context, dyingPayment) error { return service.Permanent(errNoFunds) }
	service.Handle(s.App, dyingPayments, broken, service.Options{OnFailure: dyingPayments.OnFailure(s.cancel)})
	s.handleCancellations()
	for i := range 40 {
		s.send(fmt.Sprint(i))
	}
	stop := start(t, s.App)

	until(t, "the breaker is open", func() bool { return s.Ready() != nil })
	stop()
	if n := count(t, s.pool, "notes WHERE note LIKE 'cancelled%'"); n != 20 {
		t.Errorf("%d orders are cancelled, want 20", n)
	}
}

// newPoisoning returns an application whose handler always fails, and whose failure handler fails on the message "twice".
func newPoisoning(t *testing.T, filter func(error) bool, hasFailureMiddleware bool) (a *application, runs *atomic.Int32) {
	t.Helper()
	type tenantKey struct{}
	cancel := func(ctx context.Context, body []byte, cause error) error {
		if string(body) == "twice" || !errors.Is(cause, errNoFunds) || ctx.Value(tenantKey{}) == nil {
			return errors.New("the order is locked")
		}
		_, err := a.DB().ExecContext(ctx, "INSERT INTO effects VALUES ('cancel', $1)", body)
		return err
	}
	o := service.Options{MaxAttempts: 2, OnFailure: service.Topic[[]byte]{}.OnFailure(cancel)}
	a = newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"pay": {Options: o}}})

	poison, err := middleware.PoisonQueueWithFilter(a.pubSub, "poison", filter)
	testkit.Must(t, err)
	a.router.AddMiddleware(poison)
	if hasFailureMiddleware {
		a.router.AddMiddleware(a.FailureMiddleware)
	}
	a.router.AddMiddleware(middleware.Retry{MaxRetries: 2}.Middleware, middleware.Timeout(time.Minute), a.Middleware)
	a.router.AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			msg.SetContext(context.WithValue(msg.Context(), tenantKey{}, "t1"))
			return next(msg)
		}
	})

	runs = new(atomic.Int32)
	a.router.AddConsumerHandler("pay", "payments", a.pubSub, func(msg *message.Message) error {
		runs.Add(1)
		return errors.Join(a.write(msg), errNoFunds)
	})

	return a, runs
}

func TestOnlyAMessageOnWhichTheFailureHandlerFailsIsPoisoned(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		takes        bool
		runs, poison int
	}{
		"the PoisonQueue takes the error": {takes: true, runs: 3, poison: 1},
		"its filter passes the error on":  {takes: false, runs: 6, poison: 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, runs := newPoisoning(t, func(error) bool { return c.takes }, true)
			poisoned, err := a.pubSub.Subscribe(t.Context(), "poison")
			testkit.Must(t, err)
			start(t, a.App)

			a.send("payments", "once")
			until(t, "it is cancelled", func() bool { return a.effects("cancel") == 1 })
			if n := int(runs.Load()); n != c.runs {
				t.Errorf("the handler has run %d times, want %d", n, c.runs)
			}

			a.send("payments", "once", "twice")
			until(t, "one is a letter", func() bool {
				return count(t, a.pool, "sekali_dead_letters WHERE error_text LIKE '%no funds%the order is locked%'") == 1
			})
			for range c.poison {
				if msg := <-poisoned; msg.UUID != "twice" {
					t.Errorf("%s is poisoned", msg.UUID)
				}
			}
			if a.effects("cancel") != 1 || a.effects("pay") != 0 || count(t, a.pool, "sekali_dead_letters") != 1 {
				t.Errorf("%d cancellations and %d payments, or further letters", a.effects("cancel"), a.effects("pay"))
			}
		})
	}
}

func TestAFailureHandlerBehindAPoisonQueueIsRefused(t *testing.T) {
	t.Parallel()
	a, _ := newPoisoning(t, func(error) bool { return true }, false)
	if err := a.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "app.FailureMiddleware") {
		t.Errorf("got %v", err)
	}
}

func TestTheClaimOfAFailureHandlerSaysWhyItsMessageWasGivenUp(t *testing.T) {
	t.Parallel()
	s := newTill(t, sqlite(t), service.Config{Exchange: "events"})
	o := service.Options{Lane: "json:/id", MaxAttempts: 3}
	service.Handle(s.App, cancellations, func(context.Context, dyingPayment) error { return nil }, o)
	o.OnFailure = dyingPayments.OnFailure(s.cancel)
	service.Handle(s.App, dyingPayments, s.pay, o)
	start(t, s.App)

	s.send("again")
	until(t, "both events have claims", func() bool { return count(t, s.pool, "processed_messages") == 2 })
	if count(t, s.pool, "processed_messages WHERE CAST(sekali_type AS text) = 'payment.due, given up: no funds'") != 1 {
		t.Error("no claim has the reason")
	}
}

func TestANumberedMessageCanBePendingAndItsFailureHandlerAdvancesItsGroup(t *testing.T) {
	t.Parallel()
	s := newTill(t, sqlite(t), service.Config{})
	numbered := dyingPayments
	numbered.Group = func(dyingPayment) string { return "one" }

	var runs atomic.Int32
	pay := func(ctx context.Context, p dyingPayment) error {
		if attempt := inbox.Attempt(ctx); p.How == "pending" && (runs.Add(1) > 100 || attempt != 1) {
			t.Errorf("run %d is attempt %d", runs.Load(), attempt)
		}
		return s.pay(ctx, p)
	}
	o := service.Options{MaxAttempts: 300, Order: new(service.OrderConfig), OnFailure: numbered.OnFailure(s.cancel)}
	service.Handle(s.App, numbered, pay, o)
	s.handleCancellations()
	start(t, s.App)

	testkit.Must(t, s.InTx(t.Context(), func(ctx context.Context) error {
		return errors.Join(numbered.Publish(ctx, s.App, dyingPayment{"1", "pending"}), numbered.Publish(ctx, s.App, dyingPayment{"2", "well"}))
	}))
	until(t, "the second is paid", func() bool { return s.notes("paid 2") == 1 })
	s.wantNotes(1, "cancelled 1")
	s.wantNotes(0, "paid 1")
}

package servicetest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// step is an event that is early until the journal has the event that it needs.
type step struct {
	Order string `json:"order"`
	Name  string `json:"name"`
	Needs string `json:"needs"`
}

var (
	steps   = service.Topic[step]{Name: "steps"}
	byOrder = service.Options{Lane: "json:/order"}

	placing  = servicetest.Send(steps, step{Order: "o-1", Name: "placed"})
	payment  = servicetest.Send(steps, step{Order: "o-1", Name: "paid", Needs: "placed"})
	shipping = servicetest.Send(steps, step{Order: "o-1", Name: "shipped", Needs: "paid"})
)

// defaultWindow is the time of the default retry schedule.
const defaultWindow = 3*time.Hour + 25*time.Minute + 10*time.Second

func takeStep(ctx context.Context, app *service.App, s step) error {
	var found int
	if err := app.DB().QueryRowContext(ctx, "SELECT count(*) FROM journal WHERE id = $1", s.Needs).Scan(&found); err != nil {
		return err
	}
	if s.Needs != "" && found == 0 {
		return service.NotYet(errors.New("it needs "+s.Needs), time.Minute)
	}

	return note(ctx, app, s.Name)
}

func stepping(o service.Options) func(*service.App) {
	return func(app *service.App) {
		service.Handle(app, steps, func(ctx context.Context, s step) error { return takeStep(ctx, app, s) }, o)
	}
}

func cancelStep(app *service.App) *service.FailureHandler {
	return steps.OnFailure(func(ctx context.Context, s step, _ error) error { return note(ctx, app, "not-"+s.Name) })
}

func wantEmptyJournal(t *testing.T, shop *servicetest.Service) {
	t.Helper()
	if n := testkit.Count(t, shop.DB(), "SELECT count(*) FROM journal"); n != 0 {
		t.Errorf("the journal has %d rows", n)
	}
}

func TestPendingMessagesRunAfterACommitAndBeforeTheRestOfTheirLane(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, stepping(byOrder))
	receipt := servicetest.Send(steps, step{Order: "o-1", Name: "receipt", Needs: "placed"})

	shop.Deliver(t, shipping, payment)
	shop.Deliver(t, servicetest.Elapse(time.Hour), receipt)
	wantEmptyJournal(t, shop)

	shop.Deliver(t, placing, servicetest.Send(steps, step{Order: "o-1", Name: "rated"}))
	wantJournal(t, shop, "placed paid shipped receipt rated")
}

func TestAPendingMessageWaitsWhileItsLaneIsRetried(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, func(app *service.App) {
		service.Handle(app, steps, func(ctx context.Context, s step) error {
			err := takeStep(ctx, app, s)
			if err != nil && s.Name == "shipped" {
				return errors.New(err.Error()) // an ordinary failure
			}
			return err
		}, byOrder)
	})

	elsewhere := servicetest.Send(steps, step{Order: "o-2", Name: "placed"})
	mentions(t, reported(t, shop, payment, shipping, elsewhere), "it needs paid")
}

func TestElapseRunsAPendingMessageAfterItsDelay(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, stepping(service.Options{}))
	shop.Deliver(t, payment)
	testkit.Exec(t, shop.DB(), "INSERT INTO journal (id) VALUES ('placed')")

	shop.Deliver(t, servicetest.Elapse(30*time.Second))
	wantJournal(t, shop, "placed")
	shop.Deliver(t, servicetest.Elapse(30*time.Second))
	wantJournal(t, shop, "placed paid")
}

func TestAPendingMessageIsGivenUpAfterTheTimeOfItsOwnRetrySchedule(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		attempts int
		delays   []time.Duration
		window   time.Duration
	}{
		"defaults":     {window: defaultWindow},
		"MaxAttempts":  {attempts: 4, window: 40 * time.Second},
		"short Delays": {delays: []time.Duration{time.Millisecond}, window: 11 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			config := storedConfig
			config.Router.Stack.Delays = c.delays
			shop := onSQLite(t, config, func(app *service.App) {
				stepping(service.Options{MaxAttempts: c.attempts, OnFailure: cancelStep(app)})(app)
			})

			shop.Deliver(t, payment)
			shop.Deliver(t, servicetest.Elapse(c.window-time.Millisecond))
			wantEmptyJournal(t, shop)

			r := deliver(t, shop, servicetest.Elapse(time.Millisecond))
			mentions(t, r.failure+r.log, "went to its failure handler", "it needs placed")
			wantJournal(t, shop, "not-paid")
		})
	}
}

func TestOnlyATimerBeforeTheTimeLimitSavesAPendingMessage(t *testing.T) {
	t.Parallel()
	for after, want := range map[time.Duration]string{time.Hour: "placed paid", 5 * time.Hour: "not-paid placed"} {
		shop := onSQLite(t, storedConfig, func(app *service.App) {
			stepping(service.Options{OnFailure: cancelStep(app)})(app)
			service.Handle(app, placed, func(ctx context.Context, o Order) error {
				return steps.PublishAt(ctx, app, time.Now().Add(after), o.ID, step{Name: "placed"})
			}, service.Options{})
		})

		shop.Deliver(t, send("o-1", "lamp"), payment)
		shop.Deliver(t, servicetest.Elapse(6*time.Hour))
		wantJournal(t, shop, want)
	}
}

func TestAPendingMessageThatBecomesADeadLetterFailsTheTest(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, stepping(byOrder))
	shop.Deliver(t, payment)

	mentions(t, reported(t, shop, servicetest.Elapse(4*time.Hour)), "gave up", "it needs placed")
}

func TestAnEffectBeforeNotYetIsFound(t *testing.T) {
	t.Parallel()
	var mails sekalitest.Counter
	shop := on(t, "sqlite", reserving(func(context.Context, *sql.DB) error {
		mails.Add("") // line: mail before NotYet
		return service.NotYet(nil, time.Minute)
	}), &mails)

	mentions(t, reported(t, shop, send("o-1", "lamp")), lineOf(t, "mail before NotYet"), "effects outside of the database")
}

func TestAHandlerThatAnswersEveryErrorWithNotYetPasses(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", reserving(func(ctx context.Context, db *sql.DB) error {
		if decrement(ctx, db) != nil {
			return service.NotYet(nil, time.Minute)
		}
		return nil
	}))

	shop.Deliver(t, send("o-1", "lamp"))
	wantStock(t, shop, 9)
}

func TestOnlyTheEarlyMessagesOfABatchStayPending(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, storedConfig, func(app *service.App) {
		service.HandleBatch(app, steps, func(ctx context.Context, all []step) error {
			for i, s := range all {
				if err := takeStep(ctx, app, s); err != nil {
					return inbox.Failures{i: err}
				}
			}
			return nil
		}, service.Options{})
	})

	shop.Deliver(t, shipping, placing)
	wantJournal(t, shop, "placed")
	shop.Deliver(t, payment)
	wantJournal(t, shop, "placed paid shipped")
}

func TestAPendingMessageRacesWithWhatItNeeds(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		stepping(service.Options{})(app)
		return nil
	}
	shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, "CREATE TABLE journal (id TEXT)", storedConfig, setUp)

	shop.Deliver(t, payment, placing)
	if n := testkit.Count(t, shop.DB(), "SELECT count(*) FROM journal"); n != 2 {
		t.Errorf("the journal has %d rows, want 2", n)
	}
}

func TestACallPollsUntilItsAnswerIsThere(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, charged := provider(t)
	var isOpen atomic.Bool
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		service.HandleCall(app, charge, paid, func(ctx context.Context, o Order) (Order, error) {
			if !isOpen.Load() {
				return o, service.NotYet(calls.NotMade(errors.New("the bank is closed")), time.Minute)
			}
			return o, post(ctx, sendsKeys, url)
		}, calls.Config{Remembers: service.Day}, service.Options{})
		return nil
	}, charged)

	shop.Deliver(t, servicetest.Send(charge, Order{ID: "o-1"}))
	shop.Deliver(t, servicetest.Elapse(time.Minute))
	isOpen.Store(true)
	shop.Deliver(t, servicetest.Elapse(time.Minute))
	if got := servicetest.Published(shop, paid); len(got) != 1 {
		t.Errorf("answers: %+v", got)
	}
}

func TestAPendingMessageBypassesRetryAndPoisonQueue(t *testing.T) {
	t.Parallel()
	shop := onRouter(t, service.Config{}, func(app *service.App, r *message.Router) {
		poison, err := middleware.PoisonQueue(offline{}, "poison")
		testkit.Must(t, err)
		r.AddMiddleware(poison, middleware.Retry{MaxRetries: 2}.Middleware, app.Middleware)

		r.AddConsumerHandler("reserve", "orders", offline{}, func(msg *message.Message) error {
			var n int
			if err := app.DB().QueryRowContext(msg.Context(), "SELECT n FROM stock").Scan(&n); err != nil {
				return err
			}
			if string(msg.Payload) == "second" && n == 10 {
				return service.NotYet(nil, time.Minute)
			}
			return decrement(msg.Context(), app.DB())
		})
	})

	shop.Deliver(t, servicetest.Send(rawOrders, []byte("second")))
	wantStock(t, shop, 10)
	shop.Deliver(t, servicetest.Send(rawOrders, []byte("first")))
	wantStock(t, shop, 8)
}

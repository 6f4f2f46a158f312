package servicetest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

var errDeclined = errors.New("the card is declined")

// declining takes stock, and then fails as the order's ID says.
func declining(ctx context.Context, db *sql.DB, id string) error {
	if err := decrement(ctx, db); err != nil {
		return err
	}

	switch id {
	case "permanently":
		return service.Permanent(errDeclined)
	case "always":
		return errDeclined
	case "panic":
		panic(errDeclined)
	}

	return nil
}

func restock(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, "UPDATE stock SET n = n + 100") // line: restock
	return err
}

// withFailureHandler gives the failure handler the service's pool, and the plain one.
func withFailureHandler(fn func(ctx context.Context, db, plain *sql.DB) error) setUpFunc {
	return func(app *service.App, plain *sql.DB) http.Handler {
		cancel := placed.OnFailure(func(ctx context.Context, o Order, _ error) error {
			if err := fn(ctx, app.DB(), plain); err != nil {
				return err
			}
			return expired.Publish(ctx, app, o)
		})
		reserve := func(ctx context.Context, o Order) error { return declining(ctx, app.DB(), o.ID) }
		service.Handle(app, placed, reserve, service.Options{MaxAttempts: 2, OnFailure: cancel})

		return nil
	}
}

func restocking(ctx context.Context, db, _ *sql.DB) error { return restock(ctx, db) }

func TestOnlyAMessageThatFailsForGoodReachesItsFailureHandler(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, store := range testkit.Sample(t, "sqlite", "postgres", "mariadb") {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			shop := on(t, store, withFailureHandler(restocking))

			shop.Deliver(t, send("well", "lamp"))
			wantStock(t, shop, 9)
			if got := shop.Unreached(); !slices.Equal(got, []string{"orders.placed (OnFailure)"}) {
				t.Errorf("unreached: %q", got)
			}

			shop.Deliver(t, send("always", "lamp"), send("permanently", "lamp"))
			shop.Deliver(t, send("panic", "lamp"))
			wantStock(t, shop, 309)
			if got := servicetest.Published(shop, expired); len(got) != 3 || len(shop.Unreached()) > 0 {
				t.Errorf("expired: %+v, unreached: %q", got, shop.Unreached())
			}
		})
	}
}

func TestTheRepetitionsOfATestDoNotOpenTheCircuitBreaker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shop := on(t, "sqlite", withFailureHandler(restocking))

	for range 11 {
		shop.Deliver(t, send("permanently", "lamp"))
	}
	wantStock(t, shop, 1110)
}

func TestTheMistakesOfAFailureHandlerAreFound(t *testing.T) {
	t.Parallel()
	var mails sekalitest.Counter
	for name, c := range map[string]struct {
		store string
		fn    func(ctx context.Context, db, plain *sql.DB) error
		want  []string
	}{
		"an effect outside the database": {"sqlite", func(context.Context, *sql.DB, *sql.DB) error {
			mails.Add("") // line: apology
			return nil
		}, []string{lineOf(t, "apology"), "effects outside of the database"}},
		"an ignored error": {"sqlite", func(ctx context.Context, db, _ *sql.DB) error {
			_ = restock(ctx, db)
			return nil
		}, []string{lineOf(t, "restock"), "ignores the error"}},
		"an error of its own": {"sqlite", func(context.Context, *sql.DB, *sql.DB) error {
			return errors.New("the order is locked")
		}, []string{errDeclined.Error(), "the order is locked"}},
		"a write through the plain pool": {"postgres", func(ctx context.Context, _, plain *sql.DB) error {
			return restock(ctx, plain)
		}, []string{lineOf(t, "restock"), "outside of the message's transaction"}},
	} {
		for _, id := range []string{"permanently", "always"} {
			t.Run(name+", "+id, func(t *testing.T) {
				if c.store != "sqlite" || id == "always" {
					testkit.FullOnly(t)
				}
				got := reported(t, on(t, c.store, withFailureHandler(c.fn), &mails), send(id, "lamp"))
				mentions(t, got, append(c.want, "orders.placed (OnFailure)")...)
			})
		}
	}
}

func TestAFailureHandlerHidesNoMistakeOfItsHandler(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for want, reserve := range map[string]reserveFunc{
		"Use inbox.Permanent only": func(ctx context.Context, db *sql.DB) error { return service.Permanent(decrement(ctx, db)) },
		"does not exist": func(ctx context.Context, db *sql.DB) error {
			_, err := db.ExecContext(ctx, "DELETE FROM missing")
			return err
		},
	} {
		shop := on(t, "postgres", func(app *service.App, _ *sql.DB) http.Handler {
			cancel := placed.OnFailure(func(ctx context.Context, _ Order, _ error) error { return restock(ctx, app.DB()) })
			handle := func(ctx context.Context, _ Order) error { return reserve(ctx, app.DB()) }
			service.Handle(app, placed, handle, service.Options{OnFailure: cancel})
			return nil
		})

		mentions(t, reported(t, shop, send("o-1", "lamp")), want)
	}
}

func TestAFailureHandlerReplacesOneOfSeveralHandlers(t *testing.T) {
	t.Parallel()
	shop := onSQLite(t, service.Config{Name: "shop", Exchange: "events"}, func(app *service.App) {
		audit := func(ctx context.Context, _ []byte) error { return note(ctx, app, "audit") }
		service.Handle(app, service.Topic[[]byte]{Name: "#"}, audit, service.Options{Match: service.MatchAll})
		service.Handle(app, steps, func(context.Context, step) error { return errDeclined }, service.Options{OnFailure: cancelStep(app)})
	})

	shop.Deliver(t, payment)
	wantJournal(t, shop, "audit not-paid")
}

func TestACallThatWasNotMadeReachesItsFailureHandler(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		cancel := charge.OnFailure(func(ctx context.Context, _ Order, _ error) error { return restock(ctx, app.DB()) })
		service.HandleCall(app, charge, paid, func(_ context.Context, o Order) (Order, error) {
			switch o.ID {
			case "permanently":
				return o, service.Permanent(calls.NotMade(errDeclined))
			case "always":
				return o, calls.NotMade(errDeclined)
			}
			return o, errDeclined
		}, calls.Config{}, service.Options{OnFailure: cancel})
		return nil
	}, new(sekalitest.Counter))

	shop.Deliver(t, servicetest.Send(charge, Order{ID: "always"}), servicetest.Send(charge, Order{ID: "permanently"}))
	wantStock(t, shop, 210)
	mentions(t, reported(t, shop, servicetest.Send(charge, Order{ID: "uncertain"})), errDeclined.Error())
}

func TestAWatermillHandlerReachesItsFailureHandlerBeforeThePoisonQueue(t *testing.T) {
	t.Parallel()
	for _, retries := range testkit.Size([]int{5}, []int{0, 1, 2, 5}) {
		t.Run(fmt.Sprint(retries, " retries"), func(t *testing.T) {
			t.Parallel()
			var db *sql.DB
			cancel := rawOrders.OnFailure(func(ctx context.Context, _ []byte, _ error) error { return restock(ctx, db) })
			c := service.Config{Handlers: map[string]service.HandlerConfig{"reserve": {Options: service.Options{OnFailure: cancel}}}}

			shop := onRouter(t, c, func(app *service.App, r *message.Router) {
				db = app.DB()
				poison, err := middleware.PoisonQueue(offline{}, "poison")
				testkit.Must(t, err)
				r.AddMiddleware(poison, app.FailureMiddleware)
				if retries > 0 {
					r.AddMiddleware(middleware.Retry{MaxRetries: retries}.Middleware)
				}
				r.AddMiddleware(app.Middleware)
				r.AddConsumerHandler("reserve", "orders", offline{}, func(msg *message.Message) error {
					return declining(msg.Context(), app.DB(), string(msg.Payload))
				})
			})

			shop.Deliver(t, servicetest.Send(rawOrders, []byte("well")))
			wantStock(t, shop, 9)
			shop.Deliver(t, servicetest.Send(rawOrders, []byte("always")))
			wantStock(t, shop, 109)
		})
	}
}

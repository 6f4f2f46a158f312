package service_test

import (
	"context"
	"errors"
	"log/slog"
	"runtime"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAHandlerThatDoesNotReturnLeavesANewLetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	paid, ship := service.Topic[Order]{Name: "paid"}, service.Topic[Order]{Name: "ship"}
	paid.Group = func(o Order) string { return o.ID }
	once := service.Options{MaxAttempts: 1}

	handlers := map[string]func(app *service.App, fail func() error){
		"single": func(app *service.App, fail func() error) {
			service.Handle(app, paid, func(context.Context, Order) error { return fail() }, once)
		},
		"publishing": func(app *service.App, fail func() error) {
			service.Handle(app, paid, func(ctx context.Context, o Order) error {
				return errors.Join(ship.Publish(ctx, app, o), fail())
			}, once)
		},
		"ordered": func(app *service.App, fail func() error) {
			service.Handle(app, paid, func(context.Context, Order) error { return fail() },
				service.Options{MaxAttempts: 1, Order: &order.Config{}})
		},
		"batch": func(app *service.App, fail func() error) {
			service.HandleBatch(app, paid, func(context.Context, []Order) error { return fail() }, once)
		},
		"call": func(app *service.App, fail func() error) {
			service.HandleCall(app, paid, ship, func(_ context.Context, o Order) (Order, error) { return o, fail() },
				calls.Config{MayRepeat: true}, once)
		},
	}
	failures := map[string]func() error{
		"error":  func() error { return errors.New("broken") },
		"panic":  func() error { panic("broken") },
		"Goexit": func() error { runtime.Goexit(); return nil },
	}

	for kind, handle := range handlers {
		for failure, fail := range failures {
			t.Run(kind+"/"+failure, func(t *testing.T) {
				t.Parallel()
				db := sqlite(t)
				app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
				handle(app, fail)
				start(t, app)

				publish(t, app, paid, Order{ID: "7"})
				until(t, "the letter is collected", func() bool { return count(t, db.Pool, "sekali_dead_letters") == 1 })
				n, err := app.Letters().Count(t.Context(), dlq.Filter{Verdicts: []dlq.Verdict{dlq.New}})
				testkit.Must(t, err)
				if n != 1 {
					t.Error("the letter does not have the verdict new")
				}
				if kind == "ordered" && count(t, db.Pool, "sekali_order_groups WHERE group_key LIKE '%7'") != 1 {
					t.Error("the group does not know that its message has come and failed")
				}
			})
		}
	}
}

package service_test

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const unsentWarning = "the relay stops"

// withAndWithoutHandlers runs a test on the relay of a router, and on a relay alone.
func withAndWithoutHandlers(t *testing.T, test func(t *testing.T, addHandlers func(*service.App))) {
	for name, add := range map[string]func(*service.App){
		"job": func(*service.App) {},
		"consumer": func(app *service.App) {
			service.Handle(app, service.Topic[Order]{Name: "in"}, ignore, service.Options{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, add)
		})
	}
}

func TestTheLastEventsLeaveWithTheService(t *testing.T) {
	t.Parallel()
	withAndWithoutHandlers(t, func(t *testing.T, addHandlers func(*service.App)) {
		db := sqlite(t)
		url := testkit.NewVirtualHost(t)
		ch := testkit.Channel(t, url)
		testkit.Declare(t, ch, nil, "out")
		log := new(testkit.Log)

		started := func() *service.App {
			app := open(t, db, url, service.Config{Name: "shop", Router: fewQueues(), Logger: log.Logger()})
			addHandlers(app)
			testkit.Must(t, app.Start(t.Context()))
			return app
		}
		publishAnd := func(app *service.App, what string, end func() error) {
			testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
				return service.Topic[Order]{Name: "out"}.PublishAt(ctx, app, time.Now().Add(-time.Hour), what, Order{ID: what})
			}))
			send(t, app, "out", what)
			testkit.Must(t, end())

			left := count(t, db.Pool, "sekali_outbox") + count(t, db.Pool, "sekali_outbox_later")
			if left > 0 || log.Count(unsentWarning) > 0 {
				t.Fatalf("%s left %d events:\n%s", what, left, log)
			}
			testkit.Take(t, ch, "out")
			testkit.Take(t, ch, "out")
		}

		app := started()
		publishAnd(app, "Stop", func() error { return app.Stop(t.Context()) })
		publishAnd(app, "Close after Stop", app.Close)
		app = started()
		publishAnd(app, "Close without Stop", app.Close)
	})
}

func TestAStopWithoutTheBrokerCountsTheEventsInTime(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	withAndWithoutHandlers(t, func(t *testing.T, addHandlers func(*service.App)) {
		log := new(testkit.Log)
		app := open(t, sqlite(t), "amqp://"+testkit.ClosedAddress(t), service.Config{Name: "shop", Logger: log.Logger()})
		addHandlers(app)
		testkit.Must(t, app.Start(t.Context()))
		send(t, app, "out", "a", "b")

		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		testkit.Must(t, app.Stop(ctx))
		testkit.Says(t, log.String(), unsentWarning, "messages=2")

		testkit.Must(t, app.Close())
		if n := log.Count(unsentWarning); n != 1 {
			t.Errorf("%d warnings, want one", n)
		}
	})
}

func TestTheEventOfAHandlerThatCommitsDuringTheShutdown(t *testing.T) {
	t.Parallel()
	run := func(t *testing.T, url string) (left int, log *testkit.Log) {
		db := sqlite(t)
		log = new(testkit.Log)
		app := open(t, db, url, service.Config{Name: "shop", Router: fewQueues(), Logger: log.Logger()})
		in := service.Topic[Order]{Name: "in"}
		running := make(chan struct{})
		service.Handle(app, in, func(ctx context.Context, o Order) error {
			if o.ID != "first" {
				return nil
			}
			close(running)
			testkit.Poll(time.Minute, func() bool { return app.Ready() != nil })
			return in.PublishAt(ctx, app, time.Now().Add(-time.Hour), "next", Order{ID: "next"})
		}, service.Options{})

		stop := start(t, app)
		publish(t, app, in, Order{ID: "first"})
		<-running
		stop()

		waiting, _, err := app.Outbox().Waiting(t.Context())
		testkit.Must(t, err)
		return int(waiting), log
	}

	t.Run("leaves", func(t *testing.T) {
		t.Parallel()
		if left, log := run(t, testkit.NewVirtualHost(t)); left > 0 || log.Count(unsentWarning) > 0 {
			t.Errorf("%d events are left:\n%s", left, log)
		}
	})
	t.Run("is counted in process", func(t *testing.T) {
		t.Parallel()
		_, log := run(t, service.InProcess)
		testkit.Says(t, log.String(), unsentWarning, "messages=1")
	})
}

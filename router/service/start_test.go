package service_test

import (
	"context"
	"database/sql"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestARefusedStartDoesNotWaitForHandlersThatNeverRan(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	release := func(second service.Options) *service.App {
		app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
		service.Handle(app, placed, ignore, service.Options{})
		service.Handle(app, orderPaid, ignore, second)
		return app
	}

	start(t, release(service.Options{}))()
	testkit.Exec(t, db.Pool, claimForEachConsumer)
	err := release(byID).Run(t.Context())
	if mentions(t, err, "accept-key-rule"); err != nil && strings.Contains(err.Error(), "CloseTimeout") {
		t.Errorf("Run has waited: %v", err)
	}
}

func TestAServiceAdoptsAPlainQueueWithoutAWarning(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	broker, log := testkit.NewVirtualHost(t), new(testkit.Log)
	testkit.Declare(t, testkit.Channel(t, broker), nil, "placed")

	e := openEffects(t, broker, service.Config{Router: fewQueues(), Logger: log.Logger()})
	service.Handle(e.App, placed, e.writes("ship"), service.Options{})
	start(t, e.App)
	e.raw("placed", `{"id":"1"}`)
	e.ends(0, "ship 1")

	if log.Count("level=WARN") > 0 {
		t.Error(log)
	}
}

func TestTurningPubSubOnDoesNotForgetTheClaims(t *testing.T) {
	t.Parallel()
	db, broker := sqlite(t), testkit.NewVirtualHost(t)
	release := func(pubSub bool) *service.App {
		app := open(t, db, broker, service.Config{Name: "shop", PubSub: pubSub, Router: fewQueues(), Logger: new(testkit.Log).Logger()})
		service.Handle(app, placed, ignore, service.Options{})
		return app
	}

	old := release(false)
	start(t, old)()

	limited, cancel := context.WithTimeout(t.Context(), testkit.Patience) // of a service that starts
	defer cancel()
	mentions(t, release(true).Run(limited), `queue "placed_shop"`, "sekali inbox rename")

	note, row := inbox.Note{Who: "ana", Why: "fan-out", Stopped: true}, inbox.Consumer{}
	_, err := old.Inbox().Rename(t.Context(), "placed", "placed_shop", note)
	if err == nil {
		row, _, err = old.Inbox().Consumer(t.Context(), "placed_shop")
	}
	testkit.Must(t, err)
	queue := row.Queue + "_shop"
	_, err = old.Inbox().Change(t.Context(), row.Name, inbox.Change{Queue: &queue}, note)
	testkit.Must(t, err)
	start(t, release(true))
}

func TestReadyDoesNotWaitForTheEndOfAShutdown(t *testing.T) {
	t.Parallel()
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
	running, finish := make(chan struct{}), make(chan struct{})
	service.Handle(app, placed, func(context.Context, Order) error { close(running); <-finish; return nil }, service.Options{})
	stop := start(t, app)
	send(t, app, "placed", `{"id":"1"}`)
	<-running

	go stop()
	defer close(finish) // if Ready waits for the handler, Run fails at its CloseTimeout
	until(t, "the service is not ready", func() bool { return app.Ready() != nil })
}

func TestTheLineOfAStartHasTheIsolationOfEachStore(t *testing.T) {
	t.Parallel()
	onEachStore(t, func(t *testing.T, db inbox.Database) {
		want := `isolation="READ COMMITTED (default)"`
		if strings.HasSuffix(t.Name(), "sqlite") {
			want = "isolation=SERIALIZABLE"
		} else if strings.HasSuffix(t.Name(), "postgres") {
			db, want = pginbox.Database(db.Pool, pginbox.Config{Isolation: sql.LevelRepeatableRead}), `isolation="REPEATABLE READ"`
		}

		var log testkit.Log
		app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: log.Logger()})
		service.Handle(app, placed, ignore, service.Options{Order: &service.OrderConfig{}})
		start(t, app)
		log.Line(t, "the service runs", "(ordered, concurrency 1)", want)
	})
}

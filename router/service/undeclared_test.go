package service_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAServiceThatDeclaresNeitherConcurrencyNorIsolationWarnsOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const warning = "neither Concurrency nor Isolation"
	url := testkit.NewPostgresDatabase(t)
	plain := pginbox.Database(testkit.Pool(t, "postgres", url), pginbox.Config{})
	serializable := testkit.Pool(t, "postgres", url+"&default_transaction_isolation=serializable")

	for name, c := range map[string]struct {
		db                  inbox.Database
		ofService, ofQueues int
		fix                 string
	}{
		"nothing on PostgreSQL":     {db: plain, fix: "sql.LevelSerializable in pginbox.Config"},
		"nothing on pgx":            {db: untunedStores["pgx"](t), fix: "pgx.Serializable in pgxinbox.Config"},
		"nothing on MariaDB":        {db: untunedStores["mariadb"](t), fix: "sql.LevelSerializable in mysqlinbox.Config"},
		"nothing on SQLite":         {db: sqlite(t)},
		"the default concurrency":   {db: plain, ofService: 32},
		"concurrency of each queue": {db: plain, ofQueues: 2},
		"isolation":                 {db: pginbox.Database(plain.Pool, pginbox.Config{Isolation: sql.LevelReadCommitted})},
		"a serializable pool":       {db: pginbox.Database(serializable, pginbox.Config{})},
	} {
		t.Run(name, func(t *testing.T) {
			// The router warns for a transport, and the service for InProcess, whose router is always one loop.
			for _, onTransport := range []bool{true, false} {
				log := new(testkit.Log)
				config := service.Config{Name: "shop", Concurrency: c.ofService, Logger: log.Logger()}
				app := openLocally(t, c.db, config, onTransport)
				handleEachKind(app, c.ofQueues)
				testkit.Must(t, app.Start(t.Context()))
				testkit.Must(t, app.Stop(t.Context()))

				want := 0
				if c.fix != "" {
					want = 1
					testkit.Says(t, log.String(), `WARN msg="`+warning, `queues="first, second"`, c.fix)
				}
				if log.Count(warning) != want {
					t.Errorf("on a transport %t: want %d warnings, and the log is:\n%s", onTransport, want, log)
				}
			}
		})
	}
}

func openLocally(t *testing.T, db inbox.Database, c service.Config, onTransport bool) *service.App {
	if !onTransport {
		return open(t, db, service.InProcess, c)
	}

	transport := inprocess.NewRouted(inprocess.Routes{}, c.Logger)
	t.Cleanup(func() { transport.Close() })
	c.Migrate = true
	app, err := service.OpenOn(t.Context(), db, transport, c)
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	return app
}

// handleEachKind adds two handlers with a concurrency, and three that the service's concurrency does not apply to.
func handleEachKind(app *service.App, concurrency int) {
	topic := func(name string) service.Topic[Order] { return service.Topic[Order]{Name: name} }
	batch := func(context.Context, []Order) error { return nil }
	call := func(_ context.Context, o Order) (Order, error) { return o, nil }

	service.Handle(app, topic("first"), ignore, service.Options{Concurrency: concurrency})
	service.Handle(app, topic("second"), ignore, service.Options{Concurrency: concurrency})
	service.Handle(app, topic("loop"), ignore, service.Options{Concurrency: 1})
	service.HandleBatch(app, topic("batches"), batch, service.Options{})
	service.HandleCall(app, topic("calls"), topic(""), call, calls.Config{MayRepeat: true}, service.Options{})
}

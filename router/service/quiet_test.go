package service_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// untunedStores make empty databases, with pools as their drivers make them.
var untunedStores = map[string]func(t *testing.T) inbox.Database{
	"postgres": func(t *testing.T) inbox.Database {
		return pginbox.Database(testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t)), pginbox.Config{})
	},
	"pgx": func(t *testing.T) inbox.Database {
		pool, err := pgxpool.New(t.Context(), testkit.NewPostgresDatabase(t))
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		return pgxinbox.Database(pool, pgxinbox.Config{})
	},
	"mariadb": func(t *testing.T) inbox.Database {
		return mysqlinbox.Database(testkit.Pool(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{})
	},
	"sqlite": func(t *testing.T) inbox.Database {
		db := testkit.PoolOf(t, 1, "sqlite", testinbox.NewSource(t, "sqlite"))
		return sqliteinbox.Database(db, sqliteinbox.Config{})
	},
}

// quiet returns a Config whose logger fails the test at a warning.
func quiet(t *testing.T) service.Config {
	log := &testkit.Log{Level: slog.LevelWarn}
	t.Cleanup(func() {
		if text := log.String(); text != "" {
			t.Errorf("a correct program has logged:\n%s", text)
		}
	})

	return service.Config{Name: "shop", Keep: 30 * service.Day, Logger: log.Logger(), Router: fewQueues()}
}

func TestAnOrdinaryServiceLogsNoWarning(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, newStore := range testkit.SampleMap(t, untunedStores) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, broker, config := newStore(t), testkit.NewVirtualHost(t), quiet(t)
			config.Concurrency = 4 // the smallest default of a pgxpool
			if name == "sqlite" {
				config.Concurrency = 0 // it needs no declaration
			}
			if name == "postgres" {
				config.Router.Topology = nil                 // with retry queues
				config.Router.StartTimeout = 5 * time.Minute // a busy broker declares their dozens of quorum queues slowly
			}

			for start := range 2 {
				runOrdinaryService(t, db, open(t, db, broker, config), start)
			}
		})
	}
}

// runOrdinaryService passes one order, twice, to handlers of every kind, and shuts down.
func runOrdinaryService(t *testing.T, db inbox.Database, app *service.App, earlier int) {
	testkit.Exec(t, db.Pool, "CREATE TABLE IF NOT EXISTS stock (n INT)")
	topic := func(name string) service.Topic[Order] {
		return service.Topic[Order]{Name: name, EventID: func(o Order) string { return o.ID }}
	}
	timers := func(use func(ctx context.Context, tx *outbox.Tx, o Order) error) func(context.Context, Order) error {
		return func(ctx context.Context, o Order) error {
			tx, err := app.Outbox().Tx(ctx)
			if err != nil {
				return err
			}
			return use(ctx, tx, o)
		}
	}

	var defaults service.Options
	service.Handle(app, topic("publishes"), func(ctx context.Context, o Order) error {
		return topic("calls").Publish(ctx, app, o)
	}, service.Options{Concurrency: 1})
	service.HandleCall(app, topic("calls"), topic("batches"), func(_ context.Context, o Order) (Order, error) {
		return o, nil
	}, calls.Config{MayRepeat: true}, defaults)
	service.HandleBatch(app, topic("batches"), func(context.Context, []Order) error { return nil }, defaults)
	service.Handle(app, topic("schedules"), timers(func(_ context.Context, tx *outbox.Tx, o Order) error {
		return tx.PublishAt(time.Now().Add(time.Hour), o.ID, "ignores", message.NewMessage("late "+o.ID, []byte("{}")))
	}), defaults)
	service.Handle(app, topic("cancels"), timers(func(_ context.Context, tx *outbox.Tx, o Order) error {
		_, err := tx.Cancel(o.ID)
		return err
	}), defaults)
	service.Handle(app, topic("ignores"), ignore, defaults)
	ordered := topic("ordered")
	ordered.Group = func(Order) string { return "all" }
	service.Handle(app, ordered, ignore, service.Options{Order: &order.Config{}})
	service.Handle(app, topic("writes"), func(ctx context.Context, _ Order) error {
		native, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = native.Exec(ctx, "INSERT INTO stock VALUES (1)")
			return err
		}
		_, err = app.DB().ExecContext(ctx, "INSERT INTO stock VALUES (1)")
		return err
	}, defaults)

	stop := start(t, app)
	for name := range strings.FieldsSeq(strings.Repeat("publishes schedules cancels ignores writes ", 2)) {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			return topic(name).Publish(ctx, app, Order{ID: fmt.Sprint("order-", earlier)})
		}))
	}
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		return ordered.Publish(ctx, app, Order{ID: fmt.Sprint("order-", earlier)})
	}))
	until(t, "all handlers have run", func() bool { return count(t, db.Pool, "processed_messages") == 8*(earlier+1) })
	stop()
}

// loggedInbox opens an inbox with the consumer "stock".
func loggedInbox(t *testing.T, db inbox.Database) (*service.App, *testkit.Log) {
	log := new(testkit.Log)
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: log.Logger()})
	testkit.Must(t, app.Inbox().Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock", KeyRule: "message-id"}))

	return app, log
}

func TestAHandlerThatNeverUsesItsTransactionIsReported(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for publishes, want := range map[bool]int{false: 1, true: 0} {
		memory := testkit.PoolOf(t, 1, "sqlite", ":memory:?_pragma=busy_timeout(10000)")
		app, log := loggedInbox(t, sqliteinbox.Database(memory, sqliteinbox.Config{AllowLossOnPowerFailure: true}))
		for i := range 1001 {
			_, err := app.Inbox().Do(t.Context(), inbox.Claim{Consumer: "stock", Key: fmt.Sprint(i)}, func(ctx context.Context) error {
				txn.From(ctx).AllowIdle() // as Handle does
				if publishes && i == 0 {
					return placed.Publish(ctx, app, Order{})
				}
				return nil
			})
			testkit.Must(t, err)
		}

		hints, warnings := log.Count(`INFO msg="the handler has not used App.DB`), log.Count(`WARN msg="the handler wrote nothing`)
		if hints != 1 || warnings != want {
			t.Errorf("publishes %t: %d hints and %d warnings, want 1 and %d", publishes, hints, warnings, want)
		}
	}
}

func TestAPoolIsReportedOnlyIfItsLoadNeedsMoreIdleConnections(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for concurrency, want := range map[int]int{1: 0, 4: 1} {
		app, log := loggedInbox(t, untunedStores["mariadb"](t)) // it keeps two
		for range 500 / concurrency {
			var running, done sync.WaitGroup
			running.Add(concurrency)
			for range concurrency {
				done.Go(func() {
					if err := app.InTx(t.Context(), func(context.Context) error { running.Done(); running.Wait(); return nil }); err != nil {
						t.Error(err)
					}
				})
			}
			done.Wait()
		}

		if n := log.Count("SetMaxIdleConns"); n != want {
			t.Errorf("%d at once: %d warnings, want %d", concurrency, n, want)
		}
	}
}

func TestThePurgeNamesTheClaimsOfARemovedHandler(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	db, config := sqlite(t), service.Config{Name: "shop", Keep: 30 * service.Day, Logger: log.Logger()}

	before := open(t, db, service.InProcess, config)
	service.Handle(before, service.Topic[Order]{Name: "old orders"}, ignore, byID)
	send(t, before, "old orders", `{"id":"1"}`)
	stop := start(t, before)
	until(t, "the order is handled", func() bool { return count(t, db.Pool, "processed_messages") == 1 })
	stop()

	after := open(t, db, service.InProcess, config)
	service.Handle(after, placed, ignore, byID)
	start(t, after)
	log.Line(t, "has no handler", "claims=1", "sekali inbox purge", "'old orders'", "--keep 30d")
	if n := count(t, db.Pool, "processed_messages"); n != 1 || log.Count("has no handler") != 1 {
		t.Errorf("%d claims are left, and the log is:\n%s", n, &log)
	}
}

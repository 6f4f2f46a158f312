package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"runtime/debug"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	mill "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// sqlFault is a statement that makes the server fail the transaction.
type sqlFault struct {
	statement string
	class     driver.Class
}

func sqlFaults(store string) map[string]sqlFault {
	const raise, signal = "DO $$ BEGIN RAISE SQLSTATE '%s'; END $$", "SIGNAL SQLSTATE '%s' SET MYSQL_ERRNO = %d"
	switch store {
	case "sqlite":
		return map[string]sqlFault{
			"full disk": {"PRAGMA max_page_count = 500; CREATE TABLE large AS SELECT zeroblob(4000000)", driver.Down},
		}
	case "mariadb":
		return map[string]sqlFault{
			"conflict":     {fmt.Sprintf(signal, "HY000", 1020), driver.Transient},
			"deadlock":     {fmt.Sprintf(signal, "40001", 1213), driver.Transient},
			"lock timeout": {fmt.Sprintf(signal, "HY000", 1205), driver.Transient},
			"outage":       {"KILL CONNECTION_ID()", driver.Down},
		}
	}
	return map[string]sqlFault{
		"conflict":     {fmt.Sprintf(raise, "40001"), driver.Transient},
		"deadlock":     {fmt.Sprintf(raise, "40P01"), driver.Transient},
		"lock timeout": {fmt.Sprintf(raise, "55P03"), driver.Transient},
		"outage":       {"SELECT pg_terminate_backend(pg_backend_pid())", driver.Down},
	}
}

func (f sqlFault) exec(ctx context.Context) error {
	if native, err := pgxinbox.Tx(ctx); err == nil {
		_, err = native.Exec(ctx, f.statement)
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, f.statement)
	}
	return err
}

func (f sqlFault) mustExec(ctx context.Context) error { panic(f.exec(ctx)) }

// styles returns the ways in which a handler reports the fault. db is nil on native pgx.
func (f sqlFault) styles(db *sql.DB) map[string]func(ctx context.Context) error {
	styles := map[string]func(ctx context.Context) error{
		"returned":       f.exec,
		"panic with it":  f.mustExec,
		"panic after it": func(ctx context.Context) error { panic(fmt.Sprint("no result: ", f.exec(ctx))) },
		"in a savepoint": func(ctx context.Context) error { return inbox.Savepoint(ctx, f.mustExec) },
		"Recoverer": func(ctx context.Context) error {
			_, err := mill.Recoverer(func(*message.Message) ([]*message.Message, error) { return nil, f.mustExec(ctx) })(nil)
			return err
		},
	}
	if db != nil {
		styles["in a repository's transaction"] = func(ctx context.Context) error {
			tx, err := db.BeginTx(ctx, nil)
			if err != nil {
				return err
			}
			defer func() { _ = tx.Rollback() }()
			_, err = tx.ExecContext(ctx, f.statement)
			panic(err)
		}
	}
	return styles
}

var errPropagated = errors.New("the panic propagated")

func catch(fn func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("%w: %v\n%s", errPropagated, v, debug.Stack())
		}
	}()
	return fn()
}

func TestAPanicHasTheClassOfItsSQLError(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, store string) {
		_, box := testinbox.New(t, store)
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))
		db, _ := box.DB(inbox.DBConfig{Lenient: true})
		if db != nil {
			defer db.Close()
		}
		do := func(key string, fn func(context.Context) error) error {
			return catch(func() error {
				_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: key}, fn)
				return err
			})
		}

		faults := sqlFaults(store)
		if store == "mariadb" && !testkit.IsMariaDB(t) { // MySQL answers a session's own KILL as it does KILL QUERY, which is no outage
			faults["outage"] = sqlFault{"SIGNAL SQLSTATE '08S01' SET MYSQL_ERRNO = 1053", driver.Down} // its error at a shutdown
		}
		for name, fault := range faults {
			for style, fn := range fault.styles(db) {
				if err := do(name+style, fn); inbox.ClassOf(err) != fault.class {
					t.Errorf("%s, %s: class %v, want %v: %.200v", name, style, inbox.ClassOf(err), fault.class, err)
				}
			}
			if err := catch(func() error { return box.InTx(t.Context(), fault.mustExec) }); !errors.Is(err, errPropagated) {
				t.Errorf("%s: InTx returned %v, want its panic", name, err)
			}
		}

		ofAnotherService := do("other", func(context.Context) error { panic(io.ErrUnexpectedEOF) })
		testkit.Says(t, fmt.Sprint(ofAnotherService), errPropagated.Error())
		ofABug := do("bug", sqlFault{statement: "SELECT FROM WHERE"}.mustExec)
		testkit.Says(t, fmt.Sprint(ofABug), errPropagated.Error(), "mustExec")
	})
}

func TestAPanicWithALockTimeoutCostsNoAttempt(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	type work = func(context.Context) error
	in := service.Topic[Order]{Name: "in", Group: func(o Order) string { return o.ID }}
	entries := map[string]func(t *testing.T, app *service.App, fn work){
		"message": func(_ *testing.T, app *service.App, fn work) {
			service.Handle(app, in, func(ctx context.Context, _ Order) error { return fn(ctx) }, service.Options{MaxAttempts: 1})
		},
		"ordered": func(_ *testing.T, app *service.App, fn work) {
			service.Handle(app, in, func(ctx context.Context, _ Order) error { return fn(ctx) },
				service.Options{MaxAttempts: 1, Order: &order.Config{}})
		},
		"batch": func(_ *testing.T, app *service.App, fn work) {
			service.HandleBatch(app, in, func(ctx context.Context, _ []Order) error { return fn(ctx) }, service.Options{MaxAttempts: 1})
		},
		"Once": func(t *testing.T, app *service.App, fn work) {
			testkit.Must(t, catch(func() error {
				_, err := app.Once(t.Context(), "job", "today", fn)
				return err
			}))
		},
		"endpoint": func(t *testing.T, app *service.App, fn work) {
			handler := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ana" }})(
				http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _ = fn(r.Context()) }))
			r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/orders", nil)
			r.Header.Set("Idempotency-Key", "key-1")
			testkit.Must(t, catch(func() error {
				handler.ServeHTTP(httptest.NewRecorder(), r)
				return nil
			}))
		},
	}

	run := func(name, entry, store string, around ...service.Middleware) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := serializable[store](t)
			app := open(t, db, service.InProcess, service.Config{Name: "shop", Middleware: around, Logger: new(testkit.Log).Logger()})
			var runs atomic.Int64
			entries[entry](t, app, func(ctx context.Context) error {
				if runs.Add(1) > 2 { // a failed batch gets a second run anyway
					return nil
				}
				return sqlFaults(store)["lock timeout"].mustExec(ctx)
			})

			start(t, app)
			publish(t, app, in, Order{ID: "7"})
			until(t, "the run commits", func() bool {
				if count(t, db.Pool, "sekali_dead_letters") > 0 {
					t.Fatal("the panic has cost an attempt")
				}
				return count(t, db.Pool, "processed_messages") == 1
			})
		})
	}
	for entry := range entries {
		run(entry, entry, "lib/pq")
	}
	run("message behind Recoverer", "message", "mariadb", service.FromWatermill(mill.Recoverer))
	run("batch behind Recoverer", "batch", "pgx", service.FromWatermill(mill.Recoverer))
}

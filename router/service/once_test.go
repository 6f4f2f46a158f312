package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func nothing(context.Context) error { return nil }

func TestOnceRunsEachSlotOnceOnSeveralInstances(t *testing.T) {
	t.Parallel()
	onEachStore(t, func(t *testing.T, db inbox.Database) {
		const instances, slots = 3, 5
		testkit.Exec(t, db.Pool, "CREATE TABLE reports (name VARCHAR(99))")
		var apps []*service.App
		for range instances {
			apps = append(apps, open(t, db, service.InProcess, service.Config{Name: "shop"}))
		}

		var ran atomic.Int64
		var all sync.WaitGroup
		for instance, app := range apps {
			all.Go(func() {
				for i := range 2 * slots {
					name, slot := []string{"daily", "other"}[i/slots], fmt.Sprint(i%slots)
					did, err := app.Once(t.Context(), name, slot, func(ctx context.Context) error {
						return errors.Join(insertInto(ctx, "reports", slot), service.Topic[int]{Name: name}.Publish(ctx, app, instance))
					})
					if err != nil {
						t.Error(err)
					} else if did {
						ran.Add(1)
					}
				}
			})
		}
		all.Wait()

		rows, events := count(t, db.Pool, "reports"), count(t, db.Pool, "sekali_outbox")
		if ran.Load() != 2*slots || rows != 2*slots || events != 2*slots {
			t.Errorf("%d runs, %d rows and %d events, want %d of each", ran.Load(), rows, events, 2*slots)
		}
	})
}

func TestOnceWaitsForTheOutcomeOfAnotherCall(t *testing.T) {
	t.Parallel()
	for _, first := range []error{nil, errRefusedNote, service.Skip} {
		waited := make(chan struct{})
		app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", Hooks: inbox.Hooks{
			Done: func(_ context.Context, e inbox.Event) {
				if e.Outcome == inbox.Later {
					select {
					case waited <- struct{}{}:
					default:
					}
				}
			},
		}})

		var second sync.WaitGroup
		ran, err := app.Once(t.Context(), "daily", "monday", func(context.Context) error {
			second.Go(func() {
				if ran, err := app.Once(t.Context(), "daily", "monday", nothing); ran != (first != nil) || err != nil {
					t.Errorf("after %v, the second call returned %t, %v", first, ran, err)
				}
			})
			<-waited
			return first
		})
		second.Wait()
		if ran != (first == nil) || err != first { //nolint:errorlint // a gRPC status must not be wrapped
			t.Errorf("the first call returned %t, %v, want the error %v", ran, err, first)
		}
	}
}

func TestOnceRepeatsARunAfterASerializationFailure(t *testing.T) {
	t.Parallel()
	pool := testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	testkit.Exec(t, pool, "CREATE TABLE stock (n INT)", "INSERT INTO stock VALUES (0)")
	db := pginbox.Database(pool, pginbox.Config{Isolation: sql.LevelSerializable})
	app := open(t, db, service.InProcess, service.Config{Name: "shop"})

	ran, err := app.Once(t.Context(), "daily", "monday", func(ctx context.Context) error {
		if inbox.Attempt(ctx) == 1 {
			testkit.Exec(t, pool, "UPDATE stock SET n = n + 1")
		}
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n + 10")
		return err
	})
	if n := testkit.Count(t, pool, "SELECT n FROM stock"); !ran || err != nil || n != 11 {
		t.Errorf("Once returned %t, %v, and the stock is %d, want 11", ran, err, n)
	}
}

func TestTheWaitForAnotherCallDoesNotUseUpTheRepeatsOfOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pool := faultdb.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
		var conflicts atomic.Int64
		pool.Set(faultdb.Faults{Statement: func(_ context.Context, text string) error {
			if strings.Contains(text, "INSERT") && strings.Contains(text, "processed_messages") && conflicts.Add(-1) >= 0 {
				return &driver.Error{Op: "claim", Class: driver.Transient, Err: &pq.Error{Code: "40001"}}
			}
			return nil
		}})
		db := sqliteinbox.Database(pool.DB, sqliteinbox.Config{})
		app := open(t, db, service.InProcess, service.Config{Name: "shop"})

		var second sync.WaitGroup
		_, err := app.Once(t.Context(), "daily", "monday", func(context.Context) error {
			second.Go(func() {
				if ran, err := app.Once(t.Context(), "daily", "monday", nothing); !ran || err != nil {
					t.Errorf("the second call returned %t, %v", ran, err)
				}
			})
			time.Sleep(backoff.RerunWindow + time.Second)
			conflicts.Store(30)
			return errRefusedNote
		})
		second.Wait()
		if !errors.Is(err, errRefusedNote) || conflicts.Load() > 0 {
			t.Errorf("the first call returned %v, and %d conflicts are left", err, conflicts.Load())
		}
	})
}

func TestOnceRefusesWhatItCannotDeduplicate(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, service.InProcess, service.Config{Name: "shop"})
	once := func(ctx context.Context, name, key string) error {
		_, err := app.Once(ctx, name, key, nothing)
		return err
	}

	mentions(t, once(t.Context(), "", "k"), "empty")
	mentions(t, once(t.Context(), "daily", " "), "empty")
	mentions(t, app.InTx(t.Context(), func(ctx context.Context) error { return once(ctx, "daily", "k") }), "use InTx")

	testkit.Must(t, once(t.Context(), "daily", "k"))
	app = open(t, db, service.InProcess, service.Config{Name: "renamed"})
	mentions(t, once(t.Context(), "daily", "k"), `belongs to service "shop"`)
}

func TestTheKeysOfOnceArePurgedAndCauseNoProblem(t *testing.T) {
	t.Parallel()
	for _, handles := range []bool{false, true} {
		db, log, purged := sqlite(t), &testkit.Log{Level: slog.LevelWarn}, make(chan error, 2)
		config := service.Config{Name: "shop", Keep: service.Day, Logger: log.Logger()}
		job := open(t, db, service.InProcess, config) // a process of its own, which never calls Run
		for _, key := range []string{"old", "new"} {
			testkit.Exec(t, db.Pool, "UPDATE processed_messages SET processed_at = 1")
			_, err := job.Once(t.Context(), "daily", key, nothing)
			testkit.Must(t, err)
		}
		testkit.Must(t, job.Close())

		config.Hooks.Purged = func(_ context.Context, e inbox.Event) {
			if e.Claim.Consumer == "once:daily" {
				purged <- e.Err
			}
		}
		app := open(t, db, service.InProcess, config)
		if handles {
			service.Handle(app, placed, ignore, service.Options{})
		}
		start(t, app)
		until(t, "the purge has ended", func() bool { return len(purged) > 0 })
		testkit.Must(t, <-purged)

		if all, kept := count(t, db.Pool, "processed_messages"), count(t, db.Pool, "processed_messages WHERE message_key = 'new'"); all != 1 || kept != 1 {
			t.Errorf("%d claims are left, want the new one", all)
		}
		statuses, err := app.Letters().Status(t.Context(), nil)
		testkit.Must(t, err)
		for _, s := range statuses {
			if s.Consumer == "once:daily" {
				t.Errorf("status waits for the job: %+v", s)
			}
		}
		if log.String() != "" {
			t.Errorf("the log is not empty:\n%s", log)
		}
	}
}

package service_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// onEachStore runs a test on an empty database of each SQL store.
func onEachStore(t *testing.T, test func(t *testing.T, db inbox.Database)) {
	for name, database := range testkit.SampleMap(t, map[string]func(t *testing.T) inbox.Database{
		"sqlite": sqlite,
		"postgres": func(t *testing.T) inbox.Database {
			return pginbox.Database(testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
		},
		"mariadb": func(t *testing.T) inbox.Database {
			return mysqlinbox.Database(testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{})
		},
		"pgx": func(t *testing.T) inbox.Database {
			pool, err := pgxpool.New(t.Context(), testinbox.NewServiceSource(t, "postgres"))
			testkit.Must(t, err)
			t.Cleanup(pool.Close)
			return pgxinbox.Database(pool, pgxinbox.Config{})
		},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, database(t))
		})
	}
}

// insertInto writes a row in the innermost transaction of ctx.
func insertInto(ctx context.Context, table, name string) error {
	statement := "INSERT INTO " + table + " VALUES ('" + name + "')"
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		_, err = tx.Exec(ctx, statement)
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, statement)
	}
	return err
}

func TestATransactionInsideACallHasItsWriteAndItsEventOrNeither(t *testing.T) {
	t.Parallel()
	onEachStore(t, func(t *testing.T, db inbox.Database) {
		for _, table := range []string{"written", "announced"} {
			_, err := db.Pool.Exec("CREATE TABLE " + table + " (name VARCHAR(99))")
			testkit.Must(t, err)
		}
		app := open(t, db, service.InProcess, service.Config{Name: "shop"})
		testkit.Must(t, app.Inbox().Register(t.Context(), inbox.Consumer{Name: "inner"}))
		noted, rollBack := service.Topic[Order]{Name: "noted"}, errors.New("roll back")

		type work = func(ctx context.Context) error
		ways := map[string]func(ctx context.Context, id string, fn work) error{
			"InTx":   func(ctx context.Context, _ string, fn work) error { return app.InTx(ctx, fn) },
			"OnPool": func(ctx context.Context, _ string, fn work) error { return app.InTx(inbox.OnPool(ctx), fn) },
			"Do": func(ctx context.Context, id string, fn work) error {
				_, err := app.Inbox().Do(ctx, inbox.Claim{Consumer: "inner", Key: id}, fn)
				return err
			},
			"Savepoint": func(ctx context.Context, _ string, fn work) error {
				return app.InTx(ctx, func(ctx context.Context) error {
					if err := inbox.Savepoint(ctx, fn); !errors.Is(err, rollBack) {
						return err
					}
					return nil
				})
			},
		}

		var called atomic.Int64
		service.HandleCall(app, placed, service.Topic[Order]{}, func(ctx context.Context, o Order) (Order, error) {
			defer called.Add(1)
			commits := o.Item == "commits"
			for way, run := range ways {
				name := way + " " + o.Item
				err := run(ctx, name, func(ctx context.Context) error {
					err := errors.Join(insertInto(ctx, "written", name), noted.Publish(ctx, app, Order{ID: name}))
					if err == nil && !commits {
						return rollBack
					}
					return err
				})
				if err != nil && !errors.Is(err, rollBack) {
					t.Errorf("%s: %v", name, err)
				}
			}
			if commits {
				return o, inbox.Permanent(calls.NotMade(errors.New("the call fails")))
			}
			return o, nil
		}, calls.Config{}, byID)
		service.Handle(app, noted, func(ctx context.Context, o Order) error {
			if cause := service.Metadata(ctx)["sekali_cause_key"]; cause == "" {
				t.Errorf("%s has the cause %q", o.ID, cause)
			}
			return insertInto(ctx, "announced", o.ID)
		}, service.Options{})

		send(t, app, "placed", `{"id":"1","item":"commits"}`, `{"id":"2","item":"rolls back"}`)
		start(t, app)
		until(t, "all is sent", func() bool { return called.Load() == 2 && count(t, db.Pool, "sekali_outbox") == 0 })

		for way := range ways {
			for item, want := range map[string]int{"commits": 1, "rolls back": 0} {
				where := fmt.Sprintf(" WHERE name = '%s %s'", way, item)
				rows, events := count(t, db.Pool, "written"+where), count(t, db.Pool, "announced"+where)
				if rows != want || events != want {
					t.Errorf("%s %s: %d rows and %d events, want %d of each", way, item, rows, events, want)
				}
			}
		}
	})
}

// inCall runs fn as the handler of one call, and returns when its answer is committed.
func inCall(t *testing.T, db inbox.Database, fn func(ctx context.Context, app *service.App)) {
	app := open(t, db, service.InProcess, service.Config{Name: "shop"})
	service.HandleCall(app, placed, service.Topic[Order]{}, func(ctx context.Context, o Order) (Order, error) {
		fn(ctx, app)
		return o, nil
	}, calls.Config{}, byID)

	send(t, app, "placed", `{"id":"1"}`)
	stop := start(t, app)
	until(t, "all is sent", func() bool {
		return count(t, db.Pool, "processed_messages") == 1 && count(t, db.Pool, "sekali_outbox") == 0
	})
	stop()
}

func TestTimersInACallNeedATransaction(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	inCall(t, db, func(ctx context.Context, app *service.App) {
		_, err := app.Outbox().Tx(ctx)
		mentions(t, err, "call", "InTx")

		for _, result := range []error{nil, errors.New("roll back")} {
			err := app.InTx(ctx, func(ctx context.Context) error {
				out, _ := app.Outbox().Tx(ctx)
				msg, _ := placed.Message(ctx, Order{})
				_, err := out.Cancel("<nil>")
				return errors.Join(err, out.PublishAt(time.Now().Add(time.Hour), fmt.Sprint(result), "late", msg), result)
			})
			if !errors.Is(err, result) {
				t.Error(err)
			}
		}
	})

	all, committed := count(t, db.Pool, "sekali_outbox_later"), count(t, db.Pool, "sekali_outbox_later WHERE name = '<nil>'")
	if all != 1 || committed != 1 {
		t.Errorf("%d timers, %d of the committed transaction: want 1 and 1", all, committed)
	}
}

func TestOnePublishCannotMixTransactions(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	inCall(t, db, func(call context.Context, app *service.App) {
		_ = app.InTx(call, func(inside context.Context) error {
			outer, _ := placed.Message(call, Order{})
			inner, _ := placed.Message(inside, Order{})
			mentions(t, app.Outbox().Publish("nowhere", outer, inner), "different transactions")
			mentions(t, app.Outbox().Publish("nowhere", inner, outer), "different transactions")
			return nil
		})
	})

	if n := count(t, db.Pool, "sekali_outbox_aside"); n != 0 {
		t.Errorf("%d messages were written", n)
	}
}

func TestACallPublishesAMessageAsItWasThen(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	inCall(t, db, func(ctx context.Context, app *service.App) {
		msg, _ := placed.Message(ctx, Order{})
		for _, body := range []string{"a", "b"} {
			msg.Payload = append(msg.Payload[:0], body...)
			if err := app.Outbox().Publish("nowhere", msg); err != nil {
				t.Error(err)
			}
		}
	})

	if n := count(t, db.Pool, "(SELECT DISTINCT payload FROM sekali_outbox_aside)"); n != 2 {
		t.Errorf("%d different bodies, want 2", n)
	}
}

func TestAPublishInTheTransactionOfAnotherDatabaseCommitsNothing(t *testing.T) {
	t.Parallel()
	db, otherDB := sqlite(t), sqlite(t)
	other := open(t, otherDB, service.InProcess, service.Config{Name: "bank"})
	inCall(t, db, func(ctx context.Context, app *service.App) {
		mentions(t, other.InTx(ctx, func(ctx context.Context) error {
			_ = service.Topic[Order]{Name: "nowhere"}.Publish(ctx, app, Order{})
			return nil
		}), "database of the outbox")
	})

	if ours, theirs := count(t, db.Pool, "sekali_outbox_aside"), count(t, otherDB.Pool, "sekali_outbox"); ours+theirs != 0 {
		t.Errorf("%d messages in this database and %d in the other, want none", ours, theirs)
	}
}

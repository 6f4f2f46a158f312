package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// notes is a service with one repository, on a strict joining pool.
type notes struct {
	*service.App

	store string
	pool  *sql.DB
	pgx   *pgxinbox.Pool // nil on database/sql
	log   *testkit.Log
}

func withNotes(t *testing.T, test func(t *testing.T, n notes), stores ...string) {
	t.Parallel()
	if stores == nil {
		stores = []string{"sqlite", "postgres", "mariadb", "pgx"}
	}

	for _, store := range stores {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			n := notes{store: store, log: &testkit.Log{Level: slog.LevelWarn}}
			var db inbox.Database
			switch store {
			case "sqlite":
				db = sqlite(t)
			case "postgres":
				db = pginbox.Database(testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
			case "mariadb":
				db = mysqlinbox.Database(testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{})
			default:
				pool, err := pgxpool.New(t.Context(), testinbox.NewServiceSource(t, "postgres"))
				testkit.Must(t, err)
				t.Cleanup(pool.Close)
				db, n.pgx = pgxinbox.Database(pool, pgxinbox.Config{}), pgxinbox.DB(pool, inbox.DBConfig{Strict: true})
			}

			n.App, n.pool = open(t, db, service.InProcess, service.Config{Name: "shop", Logger: n.log.Logger()}), db.Pool
			testkit.Exec(t, n.pool, "CREATE TABLE notes (name VARCHAR(99) PRIMARY KEY)")
			testkit.Must(t, n.Inbox().Register(t.Context(), inbox.Consumer{Name: "handler"}))
			test(t, n)
		})
	}
}

func (n notes) exec(ctx context.Context, statement string) (err error) {
	if n.pgx != nil {
		_, err = n.pgx.Exec(ctx, statement)
	} else {
		_, err = n.DB().ExecContext(ctx, statement)
	}
	return err
}

func insertNote(name string) string { return "INSERT INTO notes VALUES ('" + name + "')" }

func (n notes) add(ctx context.Context, name string) error { return n.exec(ctx, insertNote(name)) }

// note is a use case. It writes a row, publishes an event, and ends with result.
func (n notes) note(ctx context.Context, name string, result error) error {
	noted := service.Topic[string]{Name: "noted", EventID: func(name string) string { return name }}
	return n.InTx(ctx, func(ctx context.Context) error {
		if err := errors.Join(n.add(ctx, name), noted.Publish(ctx, n.App, name)); err != nil {
			return err
		}
		return result
	})
}

func (n notes) handle(t *testing.T, fn func(ctx context.Context) error) error {
	_, err := n.Inbox().Do(t.Context(), inbox.Claim{Consumer: "handler", Key: testkit.Name(t)}, fn)
	return err
}

// has checks the rows and the number of events, and deletes both.
func (n notes) has(t *testing.T, events int, names ...string) {
	t.Helper()
	all, named := count(t, n.pool, "notes"), count(t, n.pool, "notes WHERE name IN ('"+strings.Join(names, "','")+"')")
	if sent := count(t, n.pool, "sekali_outbox"); all != len(names) || named != all || sent != events {
		t.Errorf("%d rows, %d of them among %q, and %d events: want these rows and %d events", all, named, names, sent, events)
	}
	testkit.Exec(t, n.pool, "DELETE FROM notes", "DELETE FROM sekali_outbox")
}

func allowingPool(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(service.AllowPool(r.Context())))
	})
}

func TestAllowPoolServesReadsAndIdempotentWritesFromEitherSide(t *testing.T) {
	testkit.FullOnly(t)
	withNotes(t, func(t *testing.T, n notes) {
		idempotent, status := n.Idempotent(asAlice), 0
		routes := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				testkit.Must(t, n.exec(r.Context(), "SELECT count(*) FROM notes"))
				return
			}
			testkit.Must(t, errors.Join(n.add(r.Context(), fmt.Sprint(status)), n.note(r.Context(), "nested", nil)))
			w.WriteHeader(status)
		})

		for side, h := range map[string]http.Handler{
			"inside": idempotent(allowingPool(routes)), "outside": allowingPool(idempotent(routes)),
		} {
			h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil))
			for _, status = range []int{500, 201, 202} {
				postWithKey(h, side)
			}
			n.has(t, 1, "201", "nested")
		}

		testkit.Must(t, n.add(service.AllowPool(t.Context()), "job"))
		n.has(t, 0, "job")
	})
}

func TestAllowPoolDoesNotHideAContextFromOutsideOfTheEndpoint(t *testing.T) {
	testkit.FullOnly(t)
	withNotes(t, func(t *testing.T, n notes) {
		outer := service.AllowPool(t.Context())
		h := n.Idempotent(asAlice)(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = n.add(outer, "lost")
			w.WriteHeader(http.StatusCreated)
		}))

		if got := postWithKey(h, "k"); got != "500 " {
			t.Errorf("got %q, want status 500", got)
		}
		n.has(t, 0)
	}, "postgres", "pgx")
}

func TestOnPoolWarnsOnceOfAWriteInsideARun(t *testing.T) {
	withNotes(t, func(t *testing.T, n notes) {
		ways := map[string]func(ctx context.Context, statement string) error{"exec": n.exec}
		ways["transaction"] = func(ctx context.Context, statement string) error {
			if n.pgx != nil {
				return pgx.BeginFunc(ctx, n.pgx, func(tx pgx.Tx) error { _, err := tx.Exec(ctx, statement); return err })
			}
			tx, err := n.DB().BeginTx(ctx, nil)
			testkit.Must(t, err)
			_, err = tx.Exec(statement)
			return errors.Join(err, tx.Commit())
		}
		if n.pgx != nil {
			ways["batch"] = func(ctx context.Context, statement string) error {
				var b pgx.Batch
				b.Queue(statement)
				return n.pgx.SendBatch(ctx, &b).Close()
			}
		}

		for way, send := range ways {
			run := func(key, statement string) {
				_, err := n.Once(t.Context(), way, key, func(ctx context.Context) error {
					return errors.Join(send(service.AllowPool(inbox.OnPool(ctx)), statement), service.Skip)
				})
				mentions(t, err, service.Skip.Error())
			}

			before := n.log.Count("use AllowPool")
			testkit.Must(t, send(inbox.OnPool(t.Context()), insertNote("outside")))
			run("read", "SELECT count(*) FROM notes")
			quiet := n.log.Count("use AllowPool") == before
			run("a", insertNote("a"))
			run("b", insertNote("b"))
			if !quiet || n.log.Count("use AllowPool") != before+1 {
				t.Errorf("%s: want one warning, for the first write in a run:\n%s", way, n.log)
			}
			n.has(t, 0, "outside", "a", "b")
		}
	}, "postgres", "mariadb", "pgx")
}

var errRefusedNote = errors.New("refused")

func TestInTxInsideARunIsASavepoint(t *testing.T) {
	testkit.FullOnly(t)
	withNotes(t, func(t *testing.T, n notes) {
		work := func(ctx context.Context) error {
			testkit.Must(t, n.note(ctx, "kept", nil))
			for _, result := range []error{errRefusedNote, context.DeadlineExceeded, service.Skip} {
				if err := n.note(ctx, "undone", result); !errors.Is(err, result) {
					t.Errorf("InTx returned %v, want %v", err, result)
				}
			}
			if n.note(ctx, "kept", nil) == nil {
				t.Error("a duplicate key is no error")
			}
			return n.note(ctx, "last", inbox.Failures{0: nil})
		}

		testkit.Must(t, n.handle(t, work))
		n.has(t, 2, "kept", "last")
		testkit.Must(t, n.InTx(t.Context(), work))
		n.has(t, 2, "kept", "last")
		_, err := n.Inbox().DoBatch(t.Context(), "handler", []inbox.Claim{{Key: "a"}, {Key: "b"}},
			func(ctx context.Context, _ []int) error { return work(ctx) })
		testkit.Must(t, err)
		n.has(t, 2, "kept", "last")

		mentions(t, n.handle(t, func(ctx context.Context) error { return errors.Join(work(ctx), errRefusedNote) }), "refused")
		n.has(t, 0)
	})
}

func TestTheNestedTransactionsOfGoroutinesTakeTurns(t *testing.T) {
	testkit.FullOnly(t)
	withNotes(t, func(t *testing.T, n notes) {
		var want []string
		work := func(ctx context.Context) error {
			var all sync.WaitGroup
			want = nil
			for i := range 10 {
				kept, plain := fmt.Sprint("kept", i), fmt.Sprint("plain", i)
				want = append(want, kept, plain)
				all.Go(func() { mentions(t, n.note(ctx, fmt.Sprint("undone", i), errRefusedNote), "refused") })
				all.Go(func() {
					if err := errors.Join(n.add(ctx, plain), n.note(ctx, kept, nil)); err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
			return nil
		}

		testkit.Must(t, n.handle(t, work))
		n.has(t, 10, want...)
		testkit.Must(t, n.handle(t, func(ctx context.Context) error { return n.InTx(ctx, work) }))
		n.has(t, 10, want...)
	})
}

func TestANestedTransactionThatDoesNotEndCommitsNothing(t *testing.T) {
	withNotes(t, func(t *testing.T, n notes) {
		mentions(t, n.handle(t, func(ctx context.Context) error {
			defer func() { _ = recover() }()
			return n.InTx(ctx, func(ctx context.Context) error { panic(n.add(ctx, "half")) })
		}), "has not returned")
		n.has(t, 0)

		written, returned, late := make(chan error), make(chan struct{}), make(chan error)
		mentions(t, n.handle(t, func(ctx context.Context) error {
			go func() {
				_ = n.InTx(ctx, func(ctx context.Context) error { written <- n.add(ctx, "half"); <-returned; return nil })
				late <- n.note(context.WithoutCancel(ctx), "late", nil)
			}()
			return <-written
		}), "has not returned")
		close(returned)
		mentions(t, <-late, "handler that has returned")
		n.has(t, 0)
	})
}

func TestANestedTransactionOutlivesTheContextOfItsCaller(t *testing.T) {
	testkit.FullOnly(t)
	withNotes(t, func(t *testing.T, n notes) {
		testkit.Must(t, n.handle(t, func(ctx context.Context) error {
			ctx, cancel := context.WithCancel(ctx)
			err := n.InTx(ctx, func(ctx context.Context) error { cancel(); return n.add(ctx, "begun") })
			mentions(t, n.note(ctx, "not begun", nil), "context canceled")
			return err
		}))
		n.has(t, 0, "begun")
	}, "sqlite", "pgx")
}

func TestNoNestedTransactionUndoesASerializationFailure(t *testing.T) {
	withNotes(t, func(t *testing.T, n notes) {
		testkit.Exec(t, n.pool, insertNote("a"))
		mentions(t, n.InTxAt(t.Context(), sql.LevelRepeatableRead, func(ctx context.Context) error {
			testkit.Must(t, n.add(ctx, "b"))
			testkit.Exec(t, n.pool, "DELETE FROM notes")
			_ = n.InTx(ctx, func(ctx context.Context) error {
				if tx, err := pgxinbox.Tx(ctx); err == nil {
					_, _ = tx.Exec(ctx, "DELETE FROM notes")
				} else if tx, err := inbox.Tx(ctx); err == nil {
					_, _ = tx.ExecContext(ctx, "DELETE FROM notes")
				}
				return errRefusedNote
			})
			return nil
		}), "could not serialize")
		n.has(t, 0)
	}, "postgres", "pgx")
}

func TestANestedTransactionNeverRunsBelowItsLevel(t *testing.T) {
	withNotes(t, func(t *testing.T, n notes) {
		at := func(level sql.IsolationLevel) func(ctx context.Context) error {
			return func(ctx context.Context) error {
				_ = n.InTxAt(ctx, level, func(ctx context.Context) error { return n.add(ctx, "a") })
				return nil
			}
		}

		mentions(t, n.handle(t, at(sql.LevelSerializable)), "InTxAt asks for Serializable", "set Isolation")
		n.has(t, 0)
		testkit.Must(t, n.InTxAt(t.Context(), sql.LevelSerializable, at(sql.LevelSerializable)))
		n.has(t, 0, "a")

		if n.store == "mariadb" { // the default of its pool, which BeginTx can have, too
			testkit.Must(t, n.handle(t, at(sql.LevelRepeatableRead)))
			n.has(t, 0, "a")
		}
	}, "postgres", "mariadb", "pgx")
}

package pgxinbox_test

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

type txHandler = func(ctx context.Context, tx pgx.Tx) error

func inEachMode(t *testing.T, test func(b *bench)) {
	shared := newBench(t, inbox.Config{})
	for _, mode := range modes {
		t.Run(mode.String(), func(t *testing.T) {
			b := &bench{T: t, url: shared.url, pool: connect(t, shared.url, mode, 2)}
			b.exec("TRUNCATE processed_messages, effects")
			b.open(inbox.Config{})
			test(b)
		})
	}
}

func TestQueuedWritesCostNoRoundTrip(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		proxy, box := throughProxy(t, pgx.QueryExecModeCacheStatement)
		do := func(key string) {
			_, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: key}, func(ctx context.Context) error {
				const write = "-- name: Forget\nDELETE FROM sekali_consumers WHERE name = "
				return errors.Join(
					pgxinbox.Queue(ctx, write+"$1", &sql.NullString{String: key, Valid: true}),
					pgxinbox.Queue(ctx, write+"ANY($1)", []string{key}),
					pgxinbox.Queue(ctx, write+"@key", pgx.NamedArgs{"key": key}))
			})
			if err != nil {
				t.Fatal(err)
			}
		}

		do("warm")
		sqltest.Trips(t, proxy.Trips, []sqltest.Trip{{Name: "three queued writes", Key: "a", Want: 2, Do: do}})
	})
}

// hidden is an argument that cannot be copied.
type hidden struct{ text *string }

func (h hidden) Value() (sqldriver.Value, error) { return *h.text, nil }

func TestQueuedArgumentsMayBeReused(t *testing.T) {
	t.Parallel()
	inEachMode(t, func(b *bench) {
		b.processed("k", func(ctx context.Context, _ pgx.Tx) error {
			text, bytes, named := "a", []byte("b"), pgx.NamedArgs{"name": "c"}
			element, args := "d", []any{"e"}

			pgxinbox.Queue(ctx, note, &text)
			pgxinbox.Queue(ctx, "INSERT INTO effects VALUES (convert_from($1, 'UTF8'), 1)", bytes)
			pgxinbox.Queue(ctx, "INSERT INTO effects VALUES (@name, 1)", named)
			pgxinbox.Queue(ctx, "INSERT INTO effects VALUES (@name, 1)", pgx.NamedArgs{"name": &element})
			pgxinbox.Queue(ctx, note, args...)
			text, bytes[0], named["name"], element, args[0] = "f", 'x', "x", "x", "x"

			pgxinbox.Queue(ctx, note, hidden{&text})
			text = "x"
			return pgxinbox.Queue(ctx, note, pgx.QueryExecModeExec, "g")
		})

		if got := b.take(); got != "a,b,c,d,e,f,g" {
			b.Errorf("committed %q", got)
		}
	})
}

func TestFailedQueuedWriteFailsTheRun(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	writes := map[string]struct {
		sql   string
		args  []any
		class driver.Class
	}{
		"check":         {bad, nil, driver.Permanent},
		"syntax":        {"INSERT INTO", nil, driver.Plain},
		"missing table": {"DELETE FROM nowhere", nil, driver.Config},
		"encoding":      {note, []any{struct{ A complex64 }{}}, driver.Plain},
	}
	endings := map[string]func(ctx context.Context, savepoint pgx.Tx) error{
		"COMMIT": func(context.Context, pgx.Tx) error { return nil },
		"ignored": func(ctx context.Context, savepoint pgx.Tx) error {
			savepoint.Exec(ctx, insert("later"))
			savepoint.Rollback(ctx)
			return nil
		},
		"Skip": func(ctx context.Context, savepoint pgx.Tx) error {
			savepoint.Exec(ctx, insert("later"))
			return inbox.Skip
		},
		"wrapped in Skip": func(ctx context.Context, savepoint pgx.Tx) error {
			return errors.Join(inbox.Skip, savepoint.Rollback(ctx))
		},
	}

	inEachMode(t, func(b *bench) {
		for name, write := range writes {
			for ending, end := range endings {
				out, err := b.do("k", func(ctx context.Context, tx pgx.Tx) error {
					savepoint, _ := tx.Begin(ctx)
					pgxinbox.Queue(ctx, note, "before")
					pgxinbox.Queue(ctx, write.sql, write.args...)
					return end(ctx, savepoint)
				})

				named := strings.Contains(fmt.Sprint(err), "queued write")
				if got := b.take(); out != inbox.Failed || inbox.ClassOf(err) != write.class || !named || got != "" {
					b.Errorf("%s, %s: %s, class %v, committed %q: %v", name, ending, out, inbox.ClassOf(err), got, err)
				}
			}
		}
		b.processed("k", func(ctx context.Context, _ pgx.Tx) error { return pgxinbox.Queue(ctx, note, "a") })
	})
}

func TestRecoveredPanicOfAQueuedArgumentFailsTheRun(t *testing.T) {
	t.Parallel()
	inEachMode(t, func(b *bench) {
		b.ignored("k", func(ctx context.Context, tx pgx.Tx) {
			pgxinbox.Queue(ctx, note, hidden{})
			defer func() { recover() }()
			tx.Exec(ctx, "SELECT 1")
		})
	})
}

func TestQueueIsRefusedOutsideItsHandler(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	contexts := []context.Context{t.Context()}
	b.processed("k", func(ctx context.Context, _ pgx.Tx) error {
		contexts = append(contexts, ctx, context.WithoutCancel(ctx))
		return nil
	})

	for i, ctx := range contexts {
		if pgxinbox.Queue(ctx, note, "late") == nil {
			t.Errorf("context %d: accepted", i)
		}
	}
	b.ignored("end", func(ctx context.Context, _ pgx.Tx) { pgxinbox.Queue(ctx, "COMMIT") })
}

func TestLongQueueIsSentInParts(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.exec("CREATE SEQUENCE sent")

	var sent int
	b.processed("k", func(ctx context.Context, _ pgx.Tx) error {
		for range 2500 {
			pgxinbox.Queue(ctx, "INSERT INTO effects VALUES ('a', nextval('sent'))")
		}
		return b.pool.QueryRow(ctx, "SELECT last_value FROM sent").Scan(&sent)
	})

	b.effects("a", 2500)
	if sent != 2000 {
		t.Errorf("%d writes were sent before the end, want 2000", sent)
	}
}

// randomHandler appends letters to a name in all ways that a handler has. Most steps use write.
func randomHandler(seed uint64, db *pgxinbox.Pool, write func(context.Context, string, ...any) error) txHandler {
	const add = "UPDATE effects SET name = name || $1::text"
	return func(ctx context.Context, tx pgx.Tx) error {
		random := rand.New(rand.NewPCG(seed, 0))
		conn := tx.Conn
		errs := []error{write(ctx, note, "")}

		for letter := range strings.SplitSeq("abcdefghijkl", "") {
			var err error
			switch random.IntN(16) {
			case 0:
				_, err = tx.Exec(ctx, add, letter)
			case 1:
				_, err = db.Exec(ctx, add, letter)
			case 2:
				err = tx.QueryRow(ctx, "SELECT length(name)::text FROM effects").Scan(&letter)
				errs = append(errs, write(ctx, add, letter))
			case 3:
				inbox.Savepoint(ctx, func(ctx context.Context) error {
					err = write(ctx, add, letter)
					return errors.New("refused")
				})
			case 4:
				err = pgx.BeginFunc(ctx, db, func(inner pgx.Tx) error {
					inner.Exec(ctx, "SET LOCAL application_name = 'inner'")
					return write(ctx, add+" || current_setting('application_name')", letter)
				})
			case 5:
				_, err = tx.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, pgx.CopyFromRows([][]any{{"", 2}}))
				errs = append(errs, write(ctx, "DELETE FROM effects WHERE name = '' AND n = 2"))
			case 6:
				kept := conn()
				conn = func() *pgx.Conn { return kept }
				_, err = kept.Exec(ctx, add, letter)
			default:
				err = write(ctx, add, letter)
			}
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	}
}

func TestQueueCommitsWhatExecWould(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	db := pgxinbox.DB(b.pool, inbox.DBConfig{Lenient: true})
	exec := func(ctx context.Context, sql string, args ...any) error {
		tx, _ := pgxinbox.Tx(ctx)
		_, err := tx.Exec(ctx, sql, args...)
		return err
	}

	for seed := range uint64(30) {
		b.processed(fmt.Sprint("exec", seed), randomHandler(seed, db, exec))
		want := b.take()
		b.processed(fmt.Sprint("queue", seed), randomHandler(seed, db, pgxinbox.Queue))
		if got := b.take(); got != want || want == "" {
			t.Errorf("seed %d: Queue committed %q, and Exec %q", seed, got, want)
		}
	}
}

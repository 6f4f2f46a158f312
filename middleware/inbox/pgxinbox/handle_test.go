package pgxinbox_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// bench is an inbox with the consumer c, and a table that handlers write to.
type bench struct {
	*testing.T
	url  string
	pool *pgxpool.Pool
	box  *inbox.Inbox
}

func newBench(t *testing.T, c inbox.Config) *bench {
	t.Helper()
	b := &bench{T: t, url: testkit.NewPostgresDatabase(t)}
	b.pool = connect(t, b.url, modes[0], 2)
	migrate(t, b.pool, pgxinbox.Config{})
	b.open(c)
	b.exec("CREATE TABLE effects (name TEXT NOT NULL, n INT NOT NULL CHECK (n > 0))")
	return b
}

func (b *bench) open(c inbox.Config) {
	b.Helper()
	b.box = openOn(b, b.pool, pgxinbox.Config{Config: c})
	if err := b.box.Register(b.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		b.Fatal(err)
	}
}

func (b *bench) exec(statement string) {
	b.Helper()
	if _, err := b.pool.Exec(b.Context(), statement); err != nil {
		b.Fatalf("%s: %v", statement, err)
	}
}

// do runs a handler that gets the transaction.
func (b *bench) do(key string, fn func(ctx context.Context, tx pgx.Tx) error) (inbox.Outcome, error) {
	b.Helper()
	return b.box.Do(b.Context(), inbox.Claim{Consumer: "c", Key: key}, func(ctx context.Context) error {
		tx, err := pgxinbox.Tx(ctx)
		if err != nil {
			return err
		}
		return fn(ctx, tx)
	})
}

// processed fails the test unless the handler is committed.
func (b *bench) processed(key string, fn func(ctx context.Context, tx pgx.Tx) error) {
	b.Helper()
	if out, err := b.do(key, fn); out != inbox.Processed {
		b.Errorf("%s: %s, %v; want processed", key, out, err)
	}
}

// ignored fails the test unless nothing is committed, although the handler returns nil. fn gets an
// error and ignores it.
func (b *bench) ignored(key string, fn func(ctx context.Context, tx pgx.Tx)) error {
	b.Helper()
	out, err := b.do(key, func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, insert(key))
		fn(ctx, tx)
		return err
	})
	if out != inbox.Failed || err == nil {
		b.Fatalf("%s: %s, %v; want failed", key, out, err)
	}
	b.effects(key, 0)
	return err
}

// effects fails the test unless as many rows are committed under the name.
func (b *bench) effects(name string, want int) {
	b.Helper()
	var got int
	if err := b.pool.QueryRow(b.Context(), "SELECT count(*) FROM effects WHERE name = $1", name).Scan(&got); err != nil {
		b.Fatal(err)
	}
	if got != want {
		b.Errorf("%s: %d effects, want %d", name, got, want)
	}
}

func insert(name string) string { return "INSERT INTO effects VALUES ('" + name + "', 1)" }

// bad is a statement that the server refuses.
const bad = "INSERT INTO effects VALUES ('bad', 0)"

// scan reads all rows.
func scan(rows pgx.Rows, _ error) error {
	for rows.Next() {
	}
	return rows.Err()
}

func batch(statements ...string) *pgx.Batch {
	b := &pgx.Batch{}
	for _, s := range statements {
		b.Queue(s)
	}
	return b
}

// rewriteTo is a pgx.QueryRewriter that sends another text.
type rewriteTo string

func (s rewriteTo) RewriteQuery(context.Context, *pgx.Conn, string, []any) (string, []any, error) {
	return string(s), nil, nil
}

// ways are all in which a handler can send a statement. Each returns the error that the handler gets.
var ways = map[string]func(ctx context.Context, tx pgx.Tx, statement string) error{
	"Exec": func(ctx context.Context, tx pgx.Tx, s string) error {
		_, err := tx.Exec(ctx, s)
		return err
	},
	"Query": func(ctx context.Context, tx pgx.Tx, s string) error { return scan(tx.Query(ctx, s)) },
	"QueryRow": func(ctx context.Context, tx pgx.Tx, s string) error {
		var n int
		if err := tx.QueryRow(ctx, s).Scan(&n); !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		return nil
	},
	"NamedArgs": func(ctx context.Context, tx pgx.Tx, s string) error {
		_, err := tx.Exec(ctx, s, pgx.NamedArgs{})
		return err
	},
	"batch": func(ctx context.Context, tx pgx.Tx, s string) error {
		return tx.SendBatch(ctx, batch("SELECT 1", s)).Close()
	},
	"batch results": func(ctx context.Context, tx pgx.Tx, s string) error {
		results := tx.SendBatch(ctx, batch("SELECT 1", s))
		err := scan(results.Query())
		_, err2 := results.Exec()
		return errors.Join(err, err2, results.Close())
	},
	"savepoint": func(ctx context.Context, tx pgx.Tx, s string) error {
		nested, err := tx.Begin(ctx)
		if err != nil {
			return err
		}
		_, err = nested.Exec(ctx, s)
		return err
	},
}

// TestEveryWayIsGuarded checks that the handle refuses COMMIT and sees each error, however a statement
// is sent. After an error it sends nothing more, and returns the first cause.
func TestEveryWayIsGuarded(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	for name, way := range ways {
		err := b.ignored(name+" refused", func(ctx context.Context, tx pgx.Tx) {
			if err := way(ctx, tx, "COMMIT"); err == nil {
				t.Errorf("%s: COMMIT was sent", name)
			}
		})
		if !strings.Contains(err.Error(), "COMMIT refused") {
			t.Errorf("%s: %v", name, err)
		}
		b.ignored(name+" failed", func(ctx context.Context, tx pgx.Tx) {
			first := way(ctx, tx, bad)
			for other, way := range ways {
				if err := way(ctx, tx, "SELECT 1"); err == nil || !strings.Contains(err.Error(), "failed before") || private.Of(b.box).Class(err) != private.Of(b.box).Class(first) {
					t.Errorf("%s, then %s: %v", name, other, err)
				}
			}
		})
		b.processed(name, func(ctx context.Context, tx pgx.Tx) error { return way(ctx, tx, insert(name)) })
		b.effects(name, 1)
	}
	for name, end := range map[string]func(pgx.Tx, context.Context) error{"COMMIT": pgx.Tx.Commit, "ROLLBACK": pgx.Tx.Rollback} {
		err := b.ignored(name, func(ctx context.Context, tx pgx.Tx) { _ = end(tx, ctx) })
		if !strings.Contains(err.Error(), name+" refused") {
			t.Errorf("%s: %v", name, err)
		}
	}
	b.ignored("bad copy", func(ctx context.Context, tx pgx.Tx) {
		_, _ = tx.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, pgx.CopyFromRows([][]any{{"k", int32(0)}}))
	})
	b.ignored("bad argument", func(ctx context.Context, tx pgx.Tx) { // it never reaches the server
		_, _ = tx.Exec(ctx, "INSERT INTO effects VALUES ('k', $1)", make(chan int))
	})
	// The handle cannot see what a rewriter sends. The server is asked before COMMIT.
	if out, err := b.do("rewriter", func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "SELECT 1", rewriteTo("COMMIT"))
		return err
	}); !errors.Is(err, inbox.ErrSplit) {
		t.Errorf("rewriter: %s, %v", out, err)
	}
}

// TestSavepoints checks that Commit of a savepoint keeps its writes, that Rollback undoes them with
// their errors, and that a savepoint that has ended cannot be used, also from inside.
func TestSavepoints(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.processed("k", func(ctx context.Context, tx pgx.Tx) error {
		no := errors.New("no")
		for statement, returned := range map[string]error{insert("kept"): nil, insert("undone"): no, bad: no} {
			err := pgx.BeginFunc(ctx, tx, func(tx pgx.Tx) error {
				_, _ = tx.Exec(ctx, statement)
				return returned
			})
			if !errors.Is(err, returned) {
				t.Errorf("%s: %v", statement, err)
			}
		}
		outer, err := tx.Begin(ctx)
		if err != nil {
			return err
		}
		inner, err := outer.Begin(ctx)
		if err != nil {
			return err
		}
		if _, err := inner.Exec(ctx, insert("undone")); err != nil {
			return err
		}
		if err := outer.Rollback(ctx); err != nil {
			return err
		}
		for what, tx := range map[string]pgx.Tx{"outer": outer, "inner": inner} {
			if _, err := tx.Exec(ctx, insert("undone")); !errors.Is(err, pgx.ErrTxClosed) {
				t.Errorf("%s after its end: %v", what, err)
			}
			if err := tx.Rollback(ctx); !errors.Is(err, pgx.ErrTxClosed) {
				t.Errorf("rollback of %s after its end: %v", what, err)
			}
		}
		return nil
	})
	b.effects("kept", 1)
	b.effects("undone", 0)
}

// TestTheRightTxIsNamed checks the errors of a handler that asks for the transaction of another store.
func TestTheRightTxIsNamed(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.processed("k", func(ctx context.Context, _ pgx.Tx) error {
		if _, err := inbox.Tx(ctx); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "pgxinbox.Tx") {
			t.Errorf("inbox.Tx: %v", err)
		}
		if _, err := inbox.SQLTx(ctx); inbox.ClassOf(err) != driver.Config {
			t.Errorf("inbox.SQLTx: %v", err)
		}
		return nil
	})
	if _, err := pgxinbox.Tx(t.Context()); inbox.ClassOf(err) != driver.Config {
		t.Errorf("outside of a claim: %v", err)
	}
}

// TestNothingOutlivesTheHandler checks that nothing which a handler got reaches the connection after it
// returned. The connection leaves the pool if the handler had it itself.
func TestNothingOutlivesTheHandler(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	ctx := t.Context()
	var tx, nested pgx.Tx
	var rows pgx.Rows
	b.processed("k", func(ctx context.Context, handle pgx.Tx) (err error) {
		tx = handle
		if nested, err = tx.Begin(ctx); err != nil {
			return err
		}
		rows, err = nested.Query(ctx, "SELECT generate_series(1, 1000)")
		return err
	})
	if rows.Next() {
		t.Error("rows are still open")
	}
	for name, way := range ways {
		for what, tx := range map[string]pgx.Tx{"handle": tx, "savepoint": nested} {
			if err := way(ctx, tx, insert("late")); !errors.Is(err, pgx.ErrTxClosed) {
				t.Errorf("%s on the %s: %v", name, what, err)
			}
		}
	}
	_, prepare := tx.Prepare(ctx, "late", "SELECT 1")
	_, copied := tx.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, pgx.CopyFromRows([][]any{{"late", 1}}))
	objects := tx.LargeObjects()
	_, create := objects.Create(ctx, 0)
	for i, err := range []error{prepare, copied, create, tx.Commit(ctx), tx.Rollback(ctx), nested.Commit(ctx), nested.Rollback(ctx)} {
		if !errors.Is(err, pgx.ErrTxClosed) {
			t.Errorf("call %d: %v", i, err)
		}
	}
	if tx.Conn() != nil {
		t.Error("the connection is given away")
	}

	var conn *pgx.Conn
	b.processed("conn", func(ctx context.Context, tx pgx.Tx) error {
		conn = tx.Conn()
		_, err := conn.Exec(ctx, insert("conn"))
		return err
	})
	b.effects("conn", 1)
	if !conn.IsClosed() {
		t.Error("the connection went back to the pool")
	}
	var object *pgx.LargeObject
	b.processed("object", func(ctx context.Context, tx pgx.Tx) error {
		objects := tx.LargeObjects()
		id, err := objects.Create(ctx, 0)
		if err != nil {
			return err
		}
		if object, err = objects.Open(context.WithoutCancel(ctx), id, pgx.LargeObjectModeWrite); err != nil {
			return err
		}
		_, err = io.WriteString(object, "text")
		return err
	})
	if _, err := io.WriteString(object, "late"); err == nil {
		t.Error("a late write to a large object succeeded")
	}
	b.effects("late", 0)
}

// TestOneCallAtATime checks that a second call at the same time is refused, and that nothing is
// committed then: the handler may have ignored that.
func TestOneCallAtATime(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.ignored("k", func(ctx context.Context, tx pgx.Tx) {
		inside, gate := make(chan struct{}), make(chan struct{})
		done := make(chan error, 1)
		go func() {
			_, err := tx.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, pgx.CopyFromFunc(func() ([]any, error) {
				close(inside)
				<-gate
				return nil, nil
			}))
			done <- err
		}()
		<-inside
		if _, err := tx.Exec(ctx, insert("k")); err == nil {
			t.Error("the second call was served")
		}
		close(gate)
		if err := <-done; err != nil {
			t.Errorf("the first call: %v", err)
		}
	})
}

// TestTimedDeadlineEndsEveryCall checks that a run ends at its deadline whatever the handler waits for, and
// that the server gives up the statement. The short Deadline also limits the claim and the handler's first statement.
func TestTimedDeadlineEndsEveryCall(t *testing.T) {
	testkit.FullOnly(t)
	b := newBench(t, inbox.Config{LockWait: 100 * time.Millisecond, Deadline: 750 * time.Millisecond})
	const long = "SELECT pg_sleep(60)"
	ways := map[string]func(ctx context.Context, tx pgx.Tx, statement string) error{
		"Exec": ways["Exec"], "Query": ways["Query"], "batch": ways["batch"],
		"Conn": func(ctx context.Context, tx pgx.Tx, s string) error {
			_, err := tx.Conn().Exec(ctx, s)
			return err
		},
	}
	for name, way := range ways {
		sent := false
		out, err := b.do(name, func(ctx context.Context, tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, insert(name)); err != nil {
				return err
			}
			sent = true
			if err := way(context.WithoutCancel(ctx), tx, long); err == nil {
				t.Errorf("%s: it ran to its end", name)
			}
			return nil
		})
		if !sent {
			t.Fatalf("%s: the run ended before its long statement: %s, %v", name, out, err)
		}
		if out != inbox.Failed || inbox.ClassOf(err) != driver.Plain {
			t.Errorf("%s: %s, class %s, %v", name, out, inbox.ClassOf(err), err)
		}
		b.effects(name, 0)
	}
	for running := 1; running > 0 && t.Context().Err() == nil; {
		if err := b.pool.QueryRow(t.Context(), "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND query = $1 AND state = 'active'", long).Scan(&running); err != nil {
			t.Fatal(err)
		}
	}
}

// TestResults checks that results are read as with pgx itself, and that errors between the handler and
// its own types are no errors of the transaction.
func TestResults(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.processed("k", func(ctx context.Context, tx pgx.Tx) error {
		type item struct{ N, Sq int32 }
		rows, err := tx.Query(ctx, "SELECT n::int4, (n * n)::int4 AS sq FROM generate_series(1, $1::int) n", 3)
		if err != nil {
			return err
		}
		items, err := pgx.CollectRows(rows, pgx.RowToStructByName[item])
		if err != nil || len(items) != 3 || items[2].Sq != 9 {
			t.Errorf("items %v, %v", items, err)
		}
		var n int
		if err := tx.QueryRow(ctx, "SELECT 1 WHERE false").Scan(&n); !errors.Is(err, pgx.ErrNoRows) {
			t.Errorf("no row: %v", err)
		}
		if err := tx.QueryRow(ctx, "SELECT 'x'").Scan(&n); err == nil {
			t.Error("a text fits an int")
		}
		batch := &pgx.Batch{}
		batch.Queue("SELECT $1::int", 7).QueryRow(func(row pgx.Row) error { return row.Scan(&n) })
		if err := tx.SendBatch(ctx, batch).Close(); err != nil || n != 7 {
			t.Errorf("batch: %d, %v", n, err)
		}
		if _, err := tx.Prepare(ctx, "named", "SELECT $1::int"); err != nil {
			return err
		}
		if err := tx.QueryRow(ctx, "named", 8).Scan(&n); err != nil || n != 8 {
			t.Errorf("prepared: %d, %v", n, err)
		}
		_, err = tx.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, pgx.CopyFromRows([][]any{{"k", int32(1)}, {"k", int32(1)}}))
		return err
	})
	b.effects("k", 2)
}

// TestResultsLeftOpen checks that an open result blocks the next statement, but not the commit. An error
// in it prevents the commit.
func TestResultsLeftOpen(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	for name, leave := range map[string]func(ctx context.Context, tx pgx.Tx, statement string){
		"rows":  func(ctx context.Context, tx pgx.Tx, s string) { _, _ = tx.Query(ctx, s) },
		"row":   func(ctx context.Context, tx pgx.Tx, s string) { tx.QueryRow(ctx, s) },
		"batch": func(ctx context.Context, tx pgx.Tx, s string) { tx.SendBatch(ctx, batch("SELECT 1", s)) },
	} {
		b.processed(name, func(ctx context.Context, tx pgx.Tx) error {
			leave(ctx, tx, insert(name))
			return nil
		})
		b.effects(name, 1)
		b.ignored(name+" bad", func(ctx context.Context, tx pgx.Tx) { leave(ctx, tx, bad) })
		b.ignored(name+" and more", func(ctx context.Context, tx pgx.Tx) {
			leave(ctx, tx, insert(name))
			if _, err := tx.Exec(ctx, "SELECT 1"); err == nil {
				t.Errorf("%s: the next statement was sent", name)
			}
		})
		b.effects(name, 1)
	}
}

// TestCommitOfTheHandlerUnderWay checks a handler that sends COMMIT itself and does not wait for the
// answer. The claim appears later, without all writes. It must not make the next copy a duplicate.
func TestCommitOfTheHandlerUnderWay(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	// The commit ends a second after the client has given it up. PostgreSQL signals each cancel to the backend and to
	// its process group, so a second one can interrupt the first handler.
	b.exec(`CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		BEGIN
			PERFORM pg_sleep(120);
		EXCEPTION WHEN query_canceled THEN
			PERFORM pg_sleep(1);
		END;
		RETURN NULL;
	EXCEPTION WHEN query_canceled THEN
		PERFORM pg_sleep(1);
		RETURN NULL;
	END $$`)
	b.exec("CREATE CONSTRAINT TRIGGER slow AFTER INSERT ON effects DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION slow()")
	out, err := b.do("k", func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, insert("first")); err != nil {
			return err
		}
		short, cancel := context.WithCancel(ctx)
		defer cancel()
		pid := tx.Conn().PgConn().PID()
		go func() {
			defer cancel()
			testkit.Poll(time.Minute, func() (sleeps bool) {
				const query = "SELECT wait_event IS NOT DISTINCT FROM 'PgSleep' FROM pg_stat_activity WHERE pid = $1"
				return b.pool.QueryRow(short, query, pid).Scan(&sleeps) != nil || sleeps
			})
		}()
		if _, err := tx.Conn().Exec(short, "COMMIT"); err != nil {
			return err
		}
		return errors.New("the commit was not slow")
	})
	if !errors.Is(err, inbox.ErrSplit) {
		t.Errorf("%s, %v", out, err)
	}
	if out, err := b.do("k", func(context.Context, pgx.Tx) error { return nil }); out != inbox.Conflict {
		t.Errorf("next copy: %s, %v", out, err)
	}
	b.effects("first", 1)
}

// TestBatchUndoes checks that a batch can undo a failure with ROLLBACK TO SAVEPOINT, as a single
// statement can, but not if it fails itself. pgx sends such a batch only in the modes without Prepare.
func TestBatchUndoes(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol} {
		b.pool = connect(t, b.url, mode, 2)
		b.open(inbox.Config{})
		undo := func(ctx context.Context, tx pgx.Tx, then string) error {
			if _, err := tx.Exec(ctx, "SAVEPOINT s"); err != nil {
				return err
			}
			_, _ = tx.Exec(ctx, bad)
			return tx.SendBatch(ctx, batch("ROLLBACK TO SAVEPOINT s", then)).Close()
		}
		name := mode.String()
		b.processed(name, func(ctx context.Context, tx pgx.Tx) error { return undo(ctx, tx, insert(name)) })
		b.processed(name+" and more", func(ctx context.Context, tx pgx.Tx) error {
			if err := undo(ctx, tx, insert(name)); err != nil {
				return err
			}
			_, err := tx.Exec(ctx, insert(name))
			return err
		})
		b.effects(name, 3)
		b.ignored(name+" bad", func(ctx context.Context, tx pgx.Tx) { _ = undo(ctx, tx, bad) })
	}
}

func TestArgumentPanics(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	one, query := int64(1), "SELECT $1::bigint"
	for way, do := range map[string]func(ctx context.Context, tx pgx.Tx, p sqltest.Number) error{
		"Exec": func(ctx context.Context, tx pgx.Tx, p sqltest.Number) error {
			_, err := tx.Exec(ctx, query, p)
			return err
		},
		"Query": func(ctx context.Context, tx pgx.Tx, p sqltest.Number) error { return scan(tx.Query(ctx, query, p)) },
		"QueryRow": func(ctx context.Context, tx pgx.Tx, p sqltest.Number) error {
			return tx.QueryRow(ctx, query, p).Scan(new(int64))
		},
		"SendBatch": func(ctx context.Context, tx pgx.Tx, p sqltest.Number) error {
			var batch pgx.Batch
			batch.Queue(query, p)
			return tx.SendBatch(ctx, &batch).Close()
		},
	} {
		for _, p := range []sqltest.Number{{}, {N: &one}} {
			var out inbox.Outcome
			var err error
			recovered := sqltest.Recovers(way, func() {
				out, err = b.do(way, func(ctx context.Context, tx pgx.Tx) error { return do(ctx, tx, p) })
			})
			if (p.N == nil) != (recovered != nil) || p.N != nil && out != inbox.Processed {
				t.Errorf("%s: recovered %v, %s, %v", way, recovered, out, err)
			}
		}
	}
}

package pgxinbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// repository is code that knows only a pool. Most ignore errors: the tables show what happened.
type repository func(ctx context.Context, db *pgxinbox.Pool)

const note = "INSERT INTO effects VALUES ($1, 1)"

// take returns the names of the committed effects, and deletes them.
func (b *bench) take() (names string) {
	b.Helper()
	const query = `WITH d AS (DELETE FROM effects RETURNING name)
		SELECT coalesce(string_agg(name, ',' ORDER BY name COLLATE "C"), '') FROM d`
	if err := b.pool.QueryRow(b.Context(), query).Scan(&names); err != nil {
		b.Fatal(err)
	}
	return names
}

func (b *bench) handle(key string, db *pgxinbox.Pool, fn repository, result error) error {
	_, err := b.do(key, func(ctx context.Context, _ pgx.Tx) error {
		fn(ctx, db)
		return result
	})
	return err
}

var asOnAPool = map[string]struct {
	want string
	fn   repository
}{
	"nested transactions": {"a,c", func(ctx context.Context, db *pgxinbox.Pool) {
		tx, _ := db.Begin(ctx)
		defer tx.Rollback(ctx)
		tx.Exec(ctx, insert("a"))
		nested, _ := tx.Begin(ctx)
		nested.Exec(ctx, insert("b"))
		nested.Rollback(ctx)
		tx.Prepare(ctx, "note", note)
		tx.Exec(context.Background(), "note", "c")
		tx.Commit(ctx)
		tx.Exec(ctx, insert("d"))
	}},
	"Commit after a failure": {"true", func(ctx context.Context, db *pgxinbox.Pool) {
		tx, _ := db.Begin(ctx)
		tx.Exec(ctx, insert("a"))
		tx.Exec(ctx, bad)
		db.Exec(ctx, note, fmt.Sprint(errors.Is(tx.Commit(ctx), pgx.ErrTxCommitRollback)))
	}},
	"ignored failure": {"a", func(ctx context.Context, db *pgxinbox.Pool) {
		db.Exec(ctx, bad)
		db.QueryRow(ctx, bad+" RETURNING n").Scan(nil)
		db.Exec(ctx, insert("a"))
	}},
	"read beside a Rollback": {"b", func(ctx context.Context, db *pgxinbox.Pool) {
		tx, _ := db.Begin(ctx)
		tx.Exec(ctx, insert("a"))
		db.Exec(ctx, "-- name: Count\nSELECT count(*) FROM effects")
		tx.Rollback(ctx)
		db.Exec(ctx, insert("b"))
	}},
	"Rollback under a newer transaction": {"b", func(ctx context.Context, db *pgxinbox.Pool) {
		older, _ := db.Begin(ctx)
		older.Exec(ctx, insert("a"))
		newer, _ := db.Begin(ctx)
		older.Rollback(ctx)
		newer.Exec(ctx, insert("c"))
		newer.Rollback(ctx)
		db.Exec(ctx, insert("b"))
	}},
	"goroutines lose no update": {"axxxxxxxx", func(ctx context.Context, db *pgxinbox.Pool) {
		db.Exec(ctx, insert("a"))
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				var name string
				tx, _ := db.Begin(ctx)
				tx.QueryRow(ctx, "SELECT name FROM effects FOR UPDATE").Scan(&name)
				all.Go(func() { db.Exec(ctx, "UPDATE effects SET name = name || 'x'") })
				tx.Exec(ctx, "SELECT pg_sleep(0.002)") // invites the others
				tx.Exec(ctx, "UPDATE effects SET name = $1", name+"x")
				tx.Commit(ctx)
			})
		}
		all.Wait()
	}},
	"write in a rows loop": {"{a <nil>},{b <nil>}", func(ctx context.Context, db *pgxinbox.Pool) {
		rows, _ := db.Query(ctx, "SELECT unnest('{a,b}'::text[]) AS name, NULL::int AS n")
		for rows.Next() {
			row, _ := pgx.RowToStructByName[struct {
				Name string
				N    *int
			}](rows)
			db.Exec(ctx, note, fmt.Sprint(row))
		}
	}},
	"COPY from rows": {"a,b", func(ctx context.Context, db *pgxinbox.Pool) {
		rows, _ := db.Query(ctx, "VALUES ('a', 1), ('b', 1)")
		db.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name", "n"}, rows)
	}},
	"batch": {"INSERT 0 1,a,b", func(ctx context.Context, db *pgxinbox.Pool) {
		var batch pgx.Batch
		var name string
		batch.Queue(note, "a")
		batch.Queue("SELECT 'b'").QueryRow(func(row pgx.Row) error { return row.Scan(&name) })
		results := db.SendBatch(ctx, &batch)
		tag, _ := results.Exec()
		db.Exec(ctx, note, tag.String())
		results.Close()
		db.Exec(ctx, note, name)
	}},
	"failed batch": {"true", func(ctx context.Context, db *pgxinbox.Pool) {
		var batch pgx.Batch
		batch.Queue(note, "a")
		batch.Queue(bad)
		db.Exec(ctx, note, fmt.Sprint(db.SendBatch(ctx, &batch).Close() != nil))
	}},
	"read only": {"b", func(ctx context.Context, db *pgxinbox.Pool) {
		tx, _ := db.BeginTx(ctx, pgx.TxOptions{AccessMode: pgx.ReadOnly})
		tx.Exec(ctx, insert("a"))
		tx.Commit(ctx)
		tx, _ = db.BeginTx(ctx, pgx.TxOptions{AccessMode: pgx.ReadOnly})
		tx.Exec(ctx, "SELECT random()")
		db.Exec(ctx, insert("b"))
		tx.Commit(ctx)
	}},
	"SET LOCAL beside others": {"1:x,2:,3:y,4:x,5:y,6:", func(ctx context.Context, db *pgxinbox.Pool) {
		const show = "INSERT INTO effects SELECT concat($1::text, ':', current_setting('app.a', true)), 1"
		older, _ := db.Begin(ctx)
		older.Exec(ctx, "SET LOCAL app.a = 'x'")
		older.Exec(ctx, show, "1")
		db.Exec(ctx, show, "2")
		newer, _ := db.Begin(ctx)
		newer.Exec(ctx, "SET LOCAL app.a = 'y'")
		newer.Exec(ctx, show, "3")
		older.Exec(ctx, show, "4")
		older.Commit(ctx)
		newer.Exec(ctx, show, "5")
		newer.Commit(ctx)
		db.Exec(ctx, show, "6")
	}},
	"SET LOCAL": {":,x:y", func(ctx context.Context, db *pgxinbox.Pool) {
		const show = "INSERT INTO effects SELECT concat(current_setting('app.a', true), ':', current_setting('app.b', true)), 1"
		tx, _ := db.Begin(ctx)
		tx.Exec(ctx, "SET LOCAL app.a = 'x'")
		tx.Exec(ctx, "SELECT set_config($1, $2, true)", "app.b", "y")
		tx.Exec(ctx, show)
		tx.Exec(ctx, "SET LOCAL ROLE pg_monitor")
		tx.Commit(ctx)
		db.Exec(ctx, show)
	}},
}

func TestPoolHasTheEffectsOfARealPoolOnce(t *testing.T) {
	b := newBench(t, inbox.Config{})
	for _, mode := range []pgx.QueryExecMode{pgx.QueryExecModeCacheStatement, pgx.QueryExecModeSimpleProtocol} {
		outside := pgxinbox.DB(connect(t, b.url, mode, 2), inbox.DBConfig{Lenient: true})
		b.pool = connect(t, b.url, mode, 1) // a second connection would never come
		b.open(inbox.Config{LockWait: 20 * time.Second})
		db := pgxinbox.DB(b.pool, inbox.DBConfig{Strict: true, StatementSavepoints: true})

		for name, c := range asOnAPool {
			name = fmt.Sprint(name, ", ", mode)
			c.fn(t.Context(), outside)
			if got := b.take(); got != c.want {
				t.Errorf("%s without a claim: %q, want %q", name, got, c.want)
			}

			b.handle(name, db, c.fn, errors.New("failed after the writes"))
			err := errors.Join(b.handle(name, db, c.fn, nil), b.handle(name, db, c.fn, nil))
			if got := b.take(); got != c.want || err != nil {
				t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
			}
		}
	}
}

// rolledBack calls fn beside a transaction that writes and rolls back.
func rolledBack(statement string, fn repository) repository {
	return func(ctx context.Context, db *pgxinbox.Pool) {
		tx, _ := db.Begin(ctx)
		defer tx.Rollback(ctx)
		tx.Exec(ctx, statement)
		fn(ctx, db)
	}
}

func sending(statement string) repository {
	return func(ctx context.Context, db *pgxinbox.Pool) { db.Exec(ctx, statement) }
}

func TestPoolFailsTheRunThatItCannotServe(t *testing.T) {
	b := newBench(t, inbox.Config{})
	b.exec("CREATE FUNCTION audit() RETURNS void LANGUAGE sql AS $$" + insert("audit") + "$$")
	db := pgxinbox.DB(b.pool, inbox.DBConfig{Lenient: true, MaxBuffer: 1000})

	for i, c := range []struct {
		fix string
		fn  repository
	}{
		{"Commit or Rollback", func(ctx context.Context, db *pgxinbox.Pool) { db.Begin(ctx) }},
		{"before Begin", rolledBack(insert("a"), sending(insert("audit")))},
		{"before Begin", rolledBack(insert("a"), sending("SELECT audit()"))},
		{"before Begin", rolledBack(bad, sending(insert("audit")))},
		{"before Begin", rolledBack(insert("a"), func(ctx context.Context, _ *pgxinbox.Pool) {
			tx, _ := pgxinbox.Tx(ctx)
			tx.Exec(ctx, insert("audit"))
		})},
		{"as a literal", rolledBack("SELECT set_config('app.' || 'a', 'x', true)", sending("SELECT 1"))},
		{"ignored an error", sending(bad)},
		{"COMMIT refused", sending("COMMIT")},
		{"MaxBuffer", func(ctx context.Context, db *pgxinbox.Pool) { db.Query(ctx, "SELECT generate_series(1, 100)") }},
		{"in pgxinbox.Config", func(ctx context.Context, db *pgxinbox.Pool) {
			db.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.Serializable})
		}},
		{"context to Begin", func(ctx context.Context, db *pgxinbox.Pool) {
			tx, _ := db.Begin(context.Background())
			tx.Exec(ctx, insert("a"))
			tx.Commit(ctx)
		}},
		{"collect the rows first", func(ctx context.Context, db *pgxinbox.Pool) {
			db.CopyFrom(ctx, pgx.Identifier{"effects"}, []string{"name"}, pgx.CopyFromFunc(func() ([]any, error) {
				return nil, db.Ping(ctx)
			}))
		}},
	} {
		err := b.ignored("key", func(ctx context.Context, _ pgx.Tx) { c.fn(ctx, db) })
		if got := b.take(); got != "" || !strings.Contains(err.Error(), c.fix) {
			t.Errorf("case %d: effects %q, %v; want %q", i, got, err, c.fix)
		}
	}

	b.open(inbox.Config{LockWait: 50 * time.Millisecond})
	stuck := rolledBack(insert("a"), func(ctx context.Context, db *pgxinbox.Pool) {
		var other sync.WaitGroup
		other.Go(func() { db.Exec(ctx, insert("b")) })
		other.Wait()
	})
	if err := b.handle("stuck", db, stuck, nil); !strings.Contains(fmt.Sprint(err), "end that one first") {
		t.Errorf("a transaction that waits for another goroutine's write: %v", err)
	}

	deadlock := rolledBack("DO $$ BEGIN RAISE SQLSTATE '40P01'; END $$", func(context.Context, *pgxinbox.Pool) {})
	if err := b.handle("deadlock", db, deadlock, nil); inbox.ClassOf(err) != driver.Transient {
		t.Errorf("a deadlock in a savepoint: %v; want a new run", err)
	}
}

func TestPoolFollowsTheContext(t *testing.T) {
	b, ctx := newBench(t, inbox.Config{}), t.Context()
	db := pgxinbox.DB(b.pool, inbox.DBConfig{Strict: true})
	write := func(ctx context.Context, name string) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { _, err := tx.Exec(ctx, note, name); return err })
	}

	_, err := db.Exec(ctx, insert("stray"))
	for _, err := range []error{err, write(ctx, "stray"), db.QueryRow(ctx, "SELECT 1").Scan(nil)} {
		if !errors.Is(err, inbox.ErrNoTransaction) {
			t.Errorf("without a transaction: %v", err)
		}
	}

	other := pgxinbox.DB(connect(t, b.url, modes[0], 1), inbox.DBConfig{Lenient: true})
	late := make(chan context.Context, 1)
	b.box.InTx(ctx, func(ctx context.Context) error {
		late <- context.WithoutCancel(ctx)
		if _, err := other.Exec(ctx, insert("other")); err == nil {
			t.Error("another pool was accepted")
		}
		return errors.Join(write(ctx, "undone"), write(inbox.OnPool(ctx), "pool"), errors.New("failed"))
	})
	if err := write(<-late, "late"); !errors.Is(err, pgx.ErrTxClosed) {
		t.Errorf("after the handler: %v", err)
	}

	claims := []inbox.Claim{{Consumer: "c", Key: "1"}, {Consumer: "c", Key: "2"}}
	_, err = b.box.DoBatch(ctx, "c", claims, func(ctx context.Context, _ []int) error { return write(ctx, "batch") })
	err = errors.Join(err, db.Ping(ctx), b.box.InTx(ctx, func(ctx context.Context) error { return write(ctx, "http") }))
	if got := b.take(); got != "batch,http,pool" || err != nil {
		t.Errorf("effects %q, %v", got, err)
	}
}

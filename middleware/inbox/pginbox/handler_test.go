package pginbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// boxOn opens an inbox with the consumer "c".
func boxOn(t testing.TB, name, url string, c pginbox.Config) *inbox.Inbox {
	t.Helper()
	return boxIn(t, open(t, name, url), c)
}

func boxIn(t testing.TB, db *sql.DB, c pginbox.Config) *inbox.Inbox {
	t.Helper()
	if err := pginbox.Migrate(t.Context(), db, c); err != nil {
		t.Fatal(err)
	}
	c.Service = "shop"
	box, err := pginbox.Open(t.Context(), db, c)
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
		t.Fatal(err)
	}
	return box
}

func claim(key string) inbox.Claim { return inbox.Claim{Consumer: "c", Key: key} }

func nothing(context.Context) error { return nil }

// TestClasses checks that errors of the server get the class that says what can be done, wrapped or
// not, with both drivers.
func TestClasses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		t.Run(name, func(t *testing.T) {
			url := testkit.NewPostgresDatabase(t)
			admin := open(t, name, url)
			exec(t, admin, `CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(3) NOT NULL, r INT REFERENCES t)`, `INSERT INTO t VALUES (1, 'a'), (9, 'x')`)
			box := boxOn(t, name, url, pginbox.Config{})
			locked, err := admin.BeginTx(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = locked.Rollback() }()
			if _, err := locked.ExecContext(t.Context(), `UPDATE t SET s = 'b' WHERE id = 9`); err != nil {
				t.Fatal(err)
			}
			for i, c := range []struct {
				statements []string
				want       driver.Class
			}{
				{[]string{`INSERT INTO t VALUES (2, 'long')`}, driver.Permanent},
				{[]string{`INSERT INTO t VALUES (2, NULL)`}, driver.Permanent},
				{[]string{`SELECT 'x'::int`}, driver.Permanent},
				{[]string{`INSERT INTO t VALUES (1, 'a')`}, driver.Plain},    // unique: often a race
				{[]string{`INSERT INTO t VALUES (2, 'a', 3)`}, driver.Plain}, // foreign key: often fixed by a later message
				{[]string{`SELEKT`}, driver.Plain},
				{[]string{`SELECT * FROM no_such_table`}, driver.Config},
				{[]string{`SELECT no_such_column FROM t`}, driver.Config},
				{[]string{`SET LOCAL ROLE pg_monitor`, `SELECT * FROM t`}, driver.Config},
				{[]string{`SET LOCAL lock_timeout = '10ms'`, `UPDATE t SET s = 'c' WHERE id = 9`}, driver.Transient},
				{[]string{`SET LOCAL statement_timeout = '10ms'`, `SELECT pg_sleep(10)`}, driver.Plain},
				{[]string{`SET TRANSACTION READ ONLY`, `INSERT INTO t VALUES (2, 'a')`}, driver.Down}, // a standby; it refuses the next claim
			} {
				out, err := box.Do(t.Context(), claim(fmt.Sprint(i)), sqltest.Sends(c.statements...))
				if out != inbox.Failed || inbox.ClassOf(err) != c.want {
					t.Errorf("%v: %s, class %s, want %s: %v", c.statements, out, inbox.ClassOf(err), c.want, err)
				}
			}
		})
	}
}

// TestIgnoredErrorsAreNotCommitted checks errors that no statement of the handle returns: those of open
// results and prepared statements, and those of the *sql.Tx. A savepoint still undoes them.
func TestIgnoredErrorsAreNotCommitted(t *testing.T) {
	t.Parallel()
	const late = `SELECT 1/(2000-n) FROM generate_series(1, 3000) n` // it fails after its first rows
	with := func(fn func(ctx context.Context, tx inbox.DBTX)) func(context.Context) error {
		return func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err == nil {
				fn(ctx, tx)
			}
			return err
		}
	}
	handlers := map[string]func(ctx context.Context) error{
		"result": with(func(ctx context.Context, tx inbox.DBTX) {
			if rows, err := tx.QueryContext(ctx, late); err == nil {
				for rows.Next() {
				}
				_ = rows.Close()
			}
		}),
		"open result": with(func(ctx context.Context, tx inbox.DBTX) {
			_, _ = tx.QueryContext(ctx, late) //nolint:sqlclosecheck,rowserrcheck // the mistake
		}),
		"row": with(func(ctx context.Context, tx inbox.DBTX) {
			var n int
			_ = tx.QueryRowContext(ctx, `SELECT 1/0`).Scan(&n)
		}),
		"prepared statement": with(func(ctx context.Context, tx inbox.DBTX) {
			if st, err := tx.PrepareContext(ctx, `SELECT 1/$1::int`); err == nil {
				_, _ = st.ExecContext(ctx, 0)
				_ = st.Close()
			}
		}),
		"*sql.Tx": func(ctx context.Context) error {
			tx, err := inbox.SQLTx(ctx)
			if err == nil {
				_, _ = tx.ExecContext(ctx, `SELECT 1/0`)
			}
			return err
		},
	}
	for _, name := range drivers {
		box := boxOn(t, name, testkit.NewPostgresDatabase(t), pginbox.Config{})
		for what, fn := range handlers {
			if out, err := box.Do(t.Context(), claim(what), fn); out != inbox.Failed || err == nil || errors.Is(err, inbox.ErrSplit) {
				t.Errorf("%s, %s: %s, %v", name, what, out, err)
			}
			if out, err := box.Do(t.Context(), claim(what), nothing); out != inbox.Processed {
				t.Errorf("%s, %s again: %s, %v", name, what, out, err)
			}
		}
		if out, err := box.Do(t.Context(), claim("undone"), func(ctx context.Context) error {
			return errors.Join(sqltest.Sends(`SAVEPOINT s`)(ctx), handlers["result"](ctx), sqltest.Sends(`ROLLBACK TO s`, `SELECT 1`, `SELECT 1`)(ctx))
		}); out != inbox.Processed {
			t.Errorf("%s, undone by the handler: %s, %v", name, out, err)
		}
	}
}

// TestHandlerWithAnotherRole checks that a handler may switch to a role that cannot read the claims, as
// services with row-level security do, also through the *sql.Tx.
func TestHandlerWithAnotherRole(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		box := boxOn(t, name, testkit.NewPostgresDatabase(t), pginbox.Config{})
		out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
			tx, err := inbox.SQLTx(ctx)
			if err != nil {
				return err
			}
			_, err = tx.ExecContext(ctx, `SET LOCAL ROLE pg_monitor`)
			return err
		})
		if out != inbox.Processed || err != nil {
			t.Errorf("%s: %s, %v", name, out, err)
		}
	}
}

// TestIdleInTransactionTimeout checks a session that the server ended because its handler was busy
// elsewhere. Nothing is committed, and the error says that the claim was new: the key was not
// processed before, so this was an attempt.
func TestIdleInTransactionTimeout(t *testing.T) {
	t.Parallel()
	for _, name := range drivers {
		url := testkit.NewPostgresDatabase(t)
		box := boxOn(t, name, url, pginbox.Config{})
		db := open(t, name, url)
		out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
			if err := sqltest.Sends(`SET LOCAL idle_in_transaction_session_timeout = '20ms'`)(ctx); err != nil {
				return err
			}
			for gone := false; !gone; {
				if err := db.QueryRowContext(ctx, `SELECT NOT EXISTS (SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction')`).Scan(&gone); err != nil {
					return err
				}
			}
			return nil
		})
		if e, ok := errors.AsType[*inbox.Error](err); out != inbox.Failed || !ok || e.ClaimedAt.IsZero() || e.Class == driver.Permanent {
			t.Errorf("%s: %s, class %s, %v", name, out, inbox.ClassOf(err), err)
		}
		if out, err := box.Do(t.Context(), claim("k"), nothing); out != inbox.Processed {
			t.Errorf("%s again: %s, %v", name, out, err)
		}
	}
}

// TestDeadlock checks that the victim of a deadlock can run again, and that each handler has one effect
// in the end.
func TestDeadlock(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	admin := open(t, "pgx", url)
	exec(t, admin, `CREATE TABLE t (id INT PRIMARY KEY, n INT)`, `INSERT INTO t VALUES (1, 0), (2, 0)`)
	box := boxOn(t, "pgx", url, pginbox.Config{})
	var meet, wg sync.WaitGroup
	meet.Add(2)
	var deadlocks atomic.Int64
	for i := range 2 {
		add := func(id int) func(context.Context) error {
			return sqltest.Sends(`SET LOCAL deadlock_timeout = '10ms'`, fmt.Sprintf(`UPDATE t SET n = n + 1 WHERE id = %d`, id))
		}
		both := sync.OnceFunc(func() { meet.Done(); meet.Wait() })
		wg.Go(func() {
			for {
				out, err := box.Do(t.Context(), claim(fmt.Sprint(i)), func(ctx context.Context) error {
					if err := add(1 + i)(ctx); err != nil {
						return err
					}
					both()
					return add(2 - i)(ctx)
				})
				if out == inbox.Processed {
					return
				}
				if inbox.ClassOf(err) != driver.Transient {
					t.Errorf("%s, class %s, %v", out, inbox.ClassOf(err), err)
					return
				}
				deadlocks.Add(1)
			}
		})
	}
	wg.Wait()
	var sum int
	if err := admin.QueryRowContext(t.Context(), `SELECT sum(n) FROM t`).Scan(&sum); err != nil || sum != 4 || deadlocks.Load() == 0 {
		t.Errorf("sum %d after %d deadlocks, want 4: %v", sum, deadlocks.Load(), err)
	}
}

// TestPreparedStatementsEnd checks that prepared statements end with the deadline, whatever their
// context, and that their open results do not block the next message.
func TestPreparedStatementsEnd(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	box := boxOn(t, "postgres", testkit.NewPostgresDatabase(t), pginbox.Config{Config: inbox.Config{Deadline: 3 * time.Second, LockWait: 500 * time.Millisecond}})
	for what, statement := range map[string]string{"left open": "SELECT generate_series(1, 10)", "endless": "SELECT pg_sleep(1000)"} {
		out, err := box.Do(t.Context(), claim(what), func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			st, err := tx.PrepareContext(ctx, statement)
			if err != nil {
				return err
			}
			rows, err := st.Query()
			if err != nil {
				return err
			}
			rows.Next()
			return errors.New("business")
		})
		if out != inbox.Failed {
			t.Errorf("%s: %s, %v", what, out, err)
		}
	}
	if out, err := box.Do(t.Context(), claim("next"), nothing); out != inbox.Processed {
		t.Errorf("next: %s, %v", out, err)
	}
}

func TestArgumentPanics(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		db := open(t, name, testkit.NewPostgresDatabase(t))
		sqltest.Panics(t, db, boxIn(t, db, pginbox.Config{}), "SELECT $1::bigint")
	}
}

func TestPreparedOnThePool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		db := open(t, name, testkit.NewPostgresDatabase(t))
		sqltest.Prepared(t, db, boxIn(t, db, pginbox.Config{}))
	}
}

// TestPreparedStatementFails checks that an error of a prepared statement counts, and that a prepared one can undo it.
func TestPreparedStatementFails(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		db := open(t, name, testkit.NewPostgresDatabase(t))
		box := boxIn(t, db, pginbox.Config{})
		fails, undo := sqltest.Prepare(t, db, "SELECT 1/0"), sqltest.Prepare(t, db, "ROLLBACK TO SAVEPOINT s")
		for undoes, want := range map[bool]inbox.Outcome{false: inbox.Failed, true: inbox.Processed} {
			out, err := box.Do(t.Context(), claim(fmt.Sprint(undoes)), func(ctx context.Context) error {
				if err := sqltest.Sends("SAVEPOINT s")(ctx); err != nil {
					return err
				}
				stmt, err := inbox.Stmt(ctx, fails)
				if err != nil {
					return err
				}
				if _, err := stmt.ExecContext(ctx); err == nil {
					t.Error("no error")
				}
				if !undoes {
					return nil
				}
				if stmt, err = inbox.Stmt(ctx, undo); err != nil {
					return err
				}
				if _, err := stmt.ExecContext(ctx); err != nil {
					return err
				}
				return sqltest.Sends("SELECT 1")(ctx)
			})
			if out != want {
				t.Errorf("%s, undone %t: %s, %v; want %s", name, undoes, out, err, want)
			}
		}
	}
}

// TestMigrationWithPreparedStatements checks that messages are processed after a column was added to a table that a
// prepared statement returns whole. Its old plan stays on each connection of the pool.
func TestMigrationWithPreparedStatements(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	type query func(ctx context.Context, args ...any) (*sql.Rows, error)
	for _, name := range drivers {
		for way, prepared := range map[string]func(ctx context.Context, stmt *sql.Stmt) (query, error){
			"Stmt": func(ctx context.Context, stmt *sql.Stmt) (query, error) {
				own, err := inbox.Stmt(ctx, stmt)
				if err != nil {
					return nil, err
				}
				return own.QueryContext, nil
			},
			"UncheckedTx": func(ctx context.Context, stmt *sql.Stmt) (query, error) {
				tx, err := inbox.UncheckedTx(ctx)
				if err != nil {
					return nil, err
				}
				return tx.StmtContext(ctx, stmt).QueryContext, nil
			},
		} {
			db := open(t, name, testkit.NewPostgresDatabase(t))
			if _, err := db.ExecContext(t.Context(), "CREATE TABLE orders (id INT)"); err != nil {
				t.Fatal(err)
			}
			box, orders := boxIn(t, db, pginbox.Config{}), sqltest.Prepare(t, db, "SELECT * FROM orders") //nolint:unqueryvet // that is what fails
			read := func(ctx context.Context) error {
				query, err := prepared(ctx, orders)
				if err != nil {
					return err
				}
				rows, err := query(ctx)
				if err != nil {
					return err
				}
				return errors.Join(rows.Close(), rows.Err())
			}
			if out, err := box.Do(t.Context(), claim("before"), read); out != inbox.Processed {
				t.Fatalf("%s, %s: %s, %v", name, way, out, err)
			}
			if _, err := db.ExecContext(t.Context(), "ALTER TABLE orders ADD COLUMN note TEXT"); err != nil {
				t.Fatal(err)
			}
			if out, err := box.Do(t.Context(), claim("after"), read); out != inbox.Failed || inbox.ClassOf(err) != driver.Transient {
				t.Errorf("%s, %s: %s, class %s, %v", name, way, out, inbox.ClassOf(err), err)
			}
			if out, err := box.Do(t.Context(), claim("after"), read); out != inbox.Processed {
				t.Errorf("%s, %s, again: %s, %v", name, way, out, err)
			}
		}
	}
}

// TestArgumentsKeepTheirType checks a day in a zone whose midnight is another day in UTC. pgx knows what to do with its type.
func TestArgumentsKeepTheirType(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := open(t, "pgx", testkit.NewPostgresDatabase(t)+"&default_query_exec_mode=exec")
	day := pgtype.Date{Time: time.Date(2024, 3, 1, 2, 0, 0, 0, time.FixedZone("WIB", 7*3600)), Valid: true}
	var got string
	out, err := boxIn(t, db, pginbox.Config{}).Do(t.Context(), claim("k"), func(ctx context.Context) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		return tx.QueryRowContext(ctx, "SELECT $1::date::text", day).Scan(&got)
	})
	if out != inbox.Processed || got != "2024-03-01" {
		t.Errorf("%s, %q, %v", out, got, err)
	}
}

package sqliteinbox_test

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// cancels has functions by the name of their test. The SQL function cancel calls them, so that a
// context ends while its statement runs.
var cancels sync.Map

func init() {
	sqlite.MustRegisterScalarFunction("cancel", 1, func(_ *sqlite.FunctionContext, args []driversql.Value) (driversql.Value, error) {
		if f, ok := cancels.Load(args[0]); ok {
			f.(context.CancelFunc)()
		}
		return int64(0), nil
	})
}

// TestCancelledStatement checks a handler whose statement is cancelled, with which SQLite undoes the
// whole transaction. Whatever the handler sends then and returns, nothing of the run stays.
func TestCancelledStatement(t *testing.T) {
	t.Parallel()
	for _, shown := range []bool{false, true} {
		for _, raw := range []bool{false, true} {
			for _, returned := range []error{nil, errors.New("a later step failed")} {
				t.Run(fmt.Sprintf("instrumented %t, raw %t, returns %v", shown, raw, returned), func(t *testing.T) {
					t.Parallel()
					db := newFile(t)
					if shown {
						db = closing(t, sql.OpenDB(instrumented{sqliteinbox.DSN(filepath.Join(t.TempDir(), "a.db")), true}))
					}
					box := boxOn(t, db, sqliteinbox.Config{})
					run(t, db, "CREATE TABLE big (n)", "CREATE TABLE effects (n)")
					for range 3 {
						out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
							tx, err := inbox.Tx(ctx)
							if err != nil {
								return err
							}
							if raw {
								if tx, err = inbox.SQLTx(ctx); err != nil {
									return err
								}
							}
							short, cancel := context.WithCancel(ctx)
							defer cancel()
							cancels.Store(t.Name(), cancel)
							if _, err := tx.ExecContext(short, "INSERT INTO big SELECT cancel(?) UNION ALL SELECT n FROM ("+endless+")", t.Name()); !errors.Is(err, context.Canceled) {
								t.Errorf("it was not cancelled: %v", err)
							}
							_, _ = tx.ExecContext(ctx, "INSERT INTO effects VALUES (1)")
							return returned
						})
						if out != inbox.Failed || err == nil || errors.Is(err, inbox.ErrSplit) {
							t.Errorf("%s, %v", out, err)
						}
						if n := count(t, db, "SELECT count(*) FROM effects"); n > 0 {
							t.Fatalf("%d effects of a run that failed", n)
						}
					}
					if out, err := box.Do(t.Context(), claim("k"), none); out != inbox.Processed {
						t.Errorf("%s, %v", out, err)
					}
				})
			}
		}
	}
}

// TestConnectionIsReturned checks that the connections of the pool work as before when a run is over.
func TestConnectionIsReturned(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	db.SetMaxOpenConns(1)
	box := boxOn(t, db, sqliteinbox.Config{Config: inbox.Config{Deadline: 200 * time.Millisecond, LockWait: 100 * time.Millisecond}})
	run(t, db, "CREATE TABLE effects (n)")
	for i, fn := range []func(ctx context.Context) error{
		none,
		func(context.Context) error { return errors.New("no") },
		func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		},
		func(ctx context.Context) error {
			tx, err := inbox.SQLTx(ctx)
			if err != nil {
				return err
			}
			return tx.Rollback()
		},
	} {
		_, _ = box.Do(t.Context(), claim(fmt.Sprint(i)), fn)
		run(t, db, "INSERT INTO effects VALUES (1)", "BEGIN", "INSERT INTO effects VALUES (1)", "ROLLBACK", "INSERT INTO effects VALUES (1)")
	}
	if n := count(t, db, "SELECT count(*) FROM effects"); n != 8 {
		t.Errorf("%d rows, want 8", n)
	}
}

// TestOtherProcess checks that a claim waits for a writer of another process, at most for LockWait or
// busy_timeout. Lookups do not wait.
func TestOtherProcess(t *testing.T) {
	t.Parallel()
	for _, option := range []string{"", "&_txlock=immediate"} {
		file := filepath.Join(t.TempDir(), "a.db")
		patient := boxOn(t, open(t, sqliteinbox.DSN(file)), sqliteinbox.Config{})
		db := open(t, strings.Replace(sqliteinbox.DSN(file), "10000", "100", 1)+option)
		box := boxOn(t, db, sqliteinbox.Config{Config: inbox.Config{LockWait: 50 * time.Millisecond}})
		other, err := open(t, sqliteinbox.DSN(file)).Conn(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = other.Close() }()
		if _, err := other.ExecContext(t.Context(), "BEGIN IMMEDIATE"); err != nil {
			t.Fatal(err)
		}
		out, err := box.Do(t.Context(), claim("k"), func(context.Context) error {
			t.Error("the handler was called")
			return nil
		})
		if out != inbox.Later || inbox.ClassOf(err) != driver.Transient {
			t.Errorf("%q: %s, %v", option, out, err)
		}
		if _, err := box.Lookup(t.Context(), claim("k")); err != nil {
			t.Errorf("%q: %v", option, err)
		}
		if _, err := other.ExecContext(t.Context(), "COMMIT"); err != nil {
			t.Fatal(err)
		}
		if out, err := patient.Do(t.Context(), claim("k"), none); out != inbox.Processed {
			t.Errorf("%q: %s, %v", option, out, err)
		}
	}
}

// TestProcesses checks several processes that get the same messages: each has one effect.
func TestProcesses(t *testing.T) {
	const child, messages, processes = "SEKALI_TEST_SQLITE_FILE", 100, 4
	if file := os.Getenv(child); file != "" {
		db := open(t, sqliteinbox.DSN(file))
		box := boxOn(t, db, sqliteinbox.Config{})
		for i := range messages {
			for {
				out, err := box.Do(t.Context(), claim(fmt.Sprint(i)), sqltest.Sends("INSERT INTO effects VALUES ("+fmt.Sprint(i)+")"))
				if out == inbox.Processed || out == inbox.Duplicate {
					break
				}
				if inbox.ClassOf(err) != driver.Transient {
					t.Fatalf("%d: %s, %v", i, out, err)
				}
			}
		}
		return
	}
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	db := open(t, sqliteinbox.DSN(file))
	run(t, db, "CREATE TABLE effects (n)")
	var wg sync.WaitGroup
	for range processes {
		wg.Go(func() {
			command := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^TestProcesses$")
			command.Env = append(os.Environ(), child+"="+file)
			if out, err := command.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
	wg.Wait()
	if all, different := count(t, db, "SELECT count(*) FROM effects"), count(t, db, "SELECT count(DISTINCT n) FROM effects"); all != messages || different != messages {
		t.Errorf("%d effects of %d messages, want %d", all, different, messages)
	}
}

// TestClasses checks the classes of errors that SQLite returned.
func TestClasses(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	box := boxOn(t, db, sqliteinbox.Config{})
	run(t, db, `CREATE TABLE t (id INTEGER PRIMARY KEY, s TEXT NOT NULL CHECK (s <> 'bad'), r INTEGER REFERENCES t, u TEXT UNIQUE)`, `INSERT INTO t VALUES (1, 'a', NULL, 'u')`)
	for statement, want := range map[string]driver.Class{
		`INSERT INTO t VALUES (2, NULL, NULL, 'v')`:    driver.Permanent,
		`INSERT INTO t VALUES (2, 'bad', NULL, 'v')`:   driver.Permanent,
		`INSERT INTO t VALUES ('two', 'a', NULL, 'v')`: driver.Permanent,
		`INSERT INTO t VALUES (1, 'a', NULL, 'v')`:     driver.Plain,
		`INSERT INTO t VALUES (2, 'a', NULL, 'u')`:     driver.Plain,
		`INSERT INTO t VALUES (2, 'a', 3, 'v')`:        driver.Plain,
		`SELEKT`:                                       driver.Plain,
	} {
		if out, err := box.Do(t.Context(), claim(statement), sqltest.Sends(statement)); out != inbox.Failed || inbox.ClassOf(err) != want {
			t.Errorf("%s: %s, class %s, want %s: %v", statement, out, inbox.ClassOf(err), want, err)
		}
	}

	// Another connection wrote after this transaction had read.
	old, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = old.Rollback() }()
	var n int
	if err := old.QueryRowContext(t.Context(), `SELECT count(*) FROM t`).Scan(&n); err != nil {
		t.Fatal(err)
	}
	run(t, db, `INSERT INTO t VALUES (5, 'a', NULL, 'w')`)
	if _, err = old.ExecContext(t.Context(), `INSERT INTO t VALUES (6, 'a', NULL, 'x')`); err == nil || private.Of(box).Class(err) != driver.Transient {
		t.Errorf("class %s, %v", private.Of(box).Class(err), err)
	}
}

func TestPreparedOnThePool(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	sqltest.Prepared(t, db, boxOn(t, db, sqliteinbox.Config{}))
}

func TestArgumentPanics(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	sqltest.Panics(t, db, boxOn(t, db, sqliteinbox.Config{}), "SELECT CAST(? AS INTEGER)")
}

package mysqlinbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// Ways to send an UPDATE. The handle sees an error of the first two.
var ways = map[string]func(ctx context.Context, item int) error{
	"exec": add,
	"rows": func(ctx context.Context, item int) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		// The error comes after the first row.
		rows, err := tx.QueryContext(ctx, fmt.Sprintf("SELECT n FROM stock WHERE item IN (1, %d) ORDER BY item FOR UPDATE", item))
		if err != nil {
			return err
		}
		defer func() { _ = rows.Close() }()
		for rows.Next() {
		}
		return rows.Err()
	},
	"row": func(ctx context.Context, item int) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		var n int
		return tx.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = ? FOR UPDATE", item).Scan(&n)
	},
	"prepared": func(ctx context.Context, item int) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		st, err := tx.PrepareContext(ctx, "UPDATE stock SET n = n + 1 WHERE item = ?")
		if err != nil {
			return err
		}
		_, err = st.ExecContext(ctx, item)
		return errors.Join(err, st.Close())
	},
	"raw": func(ctx context.Context, item int) error {
		return raw(ctx, fmt.Sprintf("UPDATE stock SET n = n + 1 WHERE item = %d", item))
	},
}

func isNumber(err error, number uint16) bool {
	e, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && e.Number == number
}

// victim makes the transaction of ctx the victim of a deadlock, and returns the error of ask, which
// asks for item 2.
func victim(ctx context.Context, t *testing.T, db *sql.DB, ask func(ctx context.Context, item int) error) error {
	t.Helper()
	if err := add(ctx, 1); err != nil {
		return err
	}
	other, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = other.Rollback() }()
	// It has changed more rows, so the server chooses the handler's.
	for _, s := range []string{"UPDATE stock SET n = n + 100 WHERE item > 1", "INSERT INTO stock SELECT 100 + seq, 0 FROM " + sequence(200)} {
		if _, err := other.ExecContext(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}
	done := make(chan error, 1)
	go func() {
		_, err := other.ExecContext(t.Context(), "UPDATE stock SET n = n + 100 WHERE item = 1")
		done <- err
	}()
	waitFor(t, db, 1)
	err = ask(ctx, 2)
	if err := <-done; err != nil {
		t.Errorf("the other transaction: %v", err)
	}
	return err
}

// TestDeadlock checks that nothing is committed after a deadlock, whatever the handler returns and
// however it sent the statement. The server has undone the transaction, and nothing stays of what the
// handler sends then. The message runs again.
func TestDeadlock(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range claimVariants {
		for way, ask := range ways {
			t.Run(v.name+"/"+way, func(t *testing.T) {
				box, db, _ := stock(t, v, v.config)
				for _, returned := range []error{nil, errors.New("could not save")} {
					out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
						if err := victim(ctx, t, db, ask); !isNumber(err, 1213) {
							t.Errorf("no deadlock: %v", err)
						}
						_ = add(ctx, 3)
						_ = raw(ctx, "UPDATE stock SET n = n + 1 WHERE item = 3")
						return returned
					})
					if c := inbox.ClassOf(err); out != inbox.Failed || c != driver.Transient && c != driver.Plain || errors.Is(err, inbox.ErrSplit) {
						t.Errorf("returned %v: %s, class %s, %v", returned, out, c, err)
					}
					if n := count(t, db, "SELECT sum(n) FROM stock"); n != 0 {
						t.Errorf("returned %v: %d was written", returned, n)
					}
				}
				out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error { return victim(ctx, t, db, ask) })
				if out != inbox.Failed || inbox.ClassOf(err) != driver.Transient {
					t.Errorf("returned: %s, class %s, %v", out, inbox.ClassOf(err), err)
				}
				if out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error { return add(ctx, 1) }); out != inbox.Processed {
					t.Errorf("next copy: %s, %v", out, err)
				}
			})
		}
	}
}

// TestIgnoredLockWait checks that nothing is committed if the handler ignores that a statement waited
// too long for a lock. The server undoes only that statement.
func TestIgnoredLockWait(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range claimVariants {
		for _, way := range []string{"exec", "rows"} {
			t.Run(v.name+"/"+way, func(t *testing.T) {
				box, db, _ := stock(t, v, v.config)
				holder, err := db.BeginTx(t.Context(), nil)
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = holder.Rollback() }()
				if _, err := holder.ExecContext(t.Context(), "UPDATE stock SET n = n WHERE item = 2"); err != nil {
					t.Fatal(err)
				}
				out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
					if err := errors.Join(raw(ctx, "SET innodb_lock_wait_timeout = 1"), add(ctx, 1)); err != nil {
						return err
					}
					if err := ways[way](ctx, 2); !isNumber(err, 1205) {
						t.Errorf("no lock wait: %v", err)
					}
					_ = add(ctx, 3)
					return nil
				})
				if out != inbox.Failed || inbox.ClassOf(err) != driver.Transient {
					t.Errorf("%s, class %s, %v", out, inbox.ClassOf(err), err)
				}
				if n := count(t, db, "SELECT sum(n) FROM stock"); n != 0 {
					t.Errorf("%d was written", n)
				}
			})
		}
	}
}

// again calls Do until the database does not undo the run, as callers do. It counts the numbers of
// the errors.
func again(t *testing.T, box *inbox.Inbox, c inbox.Claim, seen *numbers, fn func(context.Context) error) inbox.Outcome {
	t.Helper()
	for {
		out, err := box.Do(t.Context(), c, fn)
		seen.add(err)
		if inbox.ClassOf(err) != driver.Transient || t.Context().Err() != nil {
			if err != nil {
				t.Errorf("%s: %s, class %s, %v", c, out, inbox.ClassOf(err), err)
			}
			return out
		}
	}
}

type numbers struct {
	mu sync.Mutex
	m  map[uint16]int
}

func (n *numbers) add(err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.m == nil {
		n.m = make(map[uint16]int)
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		n.m[e.Number]++
	}
}

// TestCopiesThatWaitForARollback checks copies in several processes that wait for the claim of a run
// which then fails. The server makes most of them victims of a deadlock. One does the work.
func TestCopiesThatWaitForARollback(t *testing.T) {
	t.Parallel()
	const copies = 20
	for _, v := range []variant{variants[0], variants[3]} {
		t.Run(v.name, func(t *testing.T) {
			holder, db, dsn := stock(t, v, v.config)
			boxes := make([]*inbox.Inbox, copies)
			for i := range boxes {
				var pool *sql.DB
				boxes[i], pool = v.open(t, dsn, v.config)
				pool.SetMaxOpenConns(1)
				register(t, boxes[i])
			}
			var seen numbers
			var processed, duplicates atomic.Int64
			var wg sync.WaitGroup
			out, err := holder.Do(t.Context(), claim("k"), func(ctx context.Context) error {
				if err := add(ctx, 1); err != nil {
					return err
				}
				for _, box := range boxes {
					wg.Go(func() {
						switch again(t, box, claim("k"), &seen, func(ctx context.Context) error { return add(ctx, 1) }) {
						case inbox.Processed:
							processed.Add(1)
						case inbox.Duplicate:
							duplicates.Add(1)
						default:
						}
					})
				}
				waitFor(t, db, copies)
				return errors.New("no")
			})
			wg.Wait()
			if out != inbox.Failed || inbox.ClassOf(err) != driver.Plain {
				t.Errorf("holder: %s, %v", out, err)
			}
			if processed.Load() != 1 || duplicates.Load() != copies-1 || count(t, db, "SELECT n FROM stock WHERE item = 1") != 1 {
				t.Errorf("%d processed, %d duplicates", processed.Load(), duplicates.Load())
			}
			if seen.m[1213] == 0 {
				t.Errorf("there was no deadlock: %v", seen.m)
			}
		})
	}
}

// TestSnapshotConflict checks error 1020 of MariaDB: a row changed after the handler had read it. The
// server undoes the transaction. The message runs again, whether the handler returned the error or not.
func TestSnapshotConflict(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	needMariaDB(t)
	v := variants[4]
	for _, ignored := range []bool{false, true} {
		box, db, _ := stock(t, v, v.config)
		var seen numbers
		out := again(t, box, claim("k"), &seen, func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			var n int
			if err := tx.QueryRowContext(ctx, "SELECT n FROM stock WHERE item = 1").Scan(&n); err != nil {
				return err
			}
			if len(seen.m) == 0 {
				exec(t, db, "UPDATE stock SET n = n + 10 WHERE item = 1")
			}
			err = add(ctx, 1)
			if ignored {
				seen.add(err)
				return nil
			}
			return err
		})
		if n := count(t, db, "SELECT n FROM stock WHERE item = 1"); out != inbox.Processed || seen.m[1020] == 0 || n != 11 {
			t.Errorf("ignored %t: %s, errors %v, stock %d", ignored, out, seen.m, n)
		}
	}
}

// TestImplicitCommits checks statements that commit, and that the handle does not see. The claim is
// marked split, and what the handler wrote afterwards is undone.
func TestImplicitCommits(t *testing.T) {
	t.Parallel()
	for _, v := range claimVariants {
		t.Run(v.name, func(t *testing.T) {
			box, db, _ := stock(t, v, v.config)
			exec(t, db, "CREATE PROCEDURE commits() COMMIT")
			for _, statement := range []string{
				"CREATE TABLE IF NOT EXISTS more (a INT)", "TRUNCATE TABLE scratch", "LOCK TABLES stock WRITE, scratch WRITE", "SET autocommit = 1", "CALL commits()",
			} {
				for _, returned := range []error{nil, errors.New("no")} {
					key := fmt.Sprint(statement, returned)
					out, err := box.Do(t.Context(), claim(key), func(ctx context.Context) error {
						if err := errors.Join(add(ctx, 1), raw(ctx, statement)); err != nil {
							t.Errorf("%s: %v", statement, err)
						}
						if statement != "SET autocommit = 1" {
							_ = add(ctx, 2)
						}
						return returned
					})
					if out != inbox.Failed || !errors.Is(err, inbox.ErrSplit) || inbox.ClassOf(err) != driver.Permanent {
						t.Errorf("%s: %s, %v", key, out, err)
					}
					if out, err := box.Do(t.Context(), claim(key), never(t)); out != inbox.Conflict || !errors.Is(err, inbox.ErrSplit) {
						t.Errorf("%s: a later copy: %s, %v", key, out, err)
					}
				}
			}
			if n := count(t, db, "SELECT n FROM stock WHERE item = 2"); n != 0 {
				t.Errorf("%d writes after the end of the transaction stayed", n)
			}
		})
	}
}

// TestProceduresAndCompoundStatements checks code that the server runs for the handler: the proof
// shows whether it committed.
func TestProceduresAndCompoundStatements(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	box, db, _ := stock(t, variant{}, mysqlinbox.Config{})
	exec(t, db, "CREATE PROCEDURE commits() COMMIT", "CREATE PROCEDURE adds() UPDATE stock SET n = n + 1 WHERE item = 1")
	statements := map[string]bool{"CALL commits()": true, "CALL adds()": false}
	if testkit.IsMariaDB(t) {
		maps.Copy(statements, map[string]bool{
			"IF 1 THEN COMMIT; END IF": true, "REPEAT COMMIT; UNTIL 1 END REPEAT": true,
			"CASE 1 WHEN 1 THEN COMMIT; END CASE": true, "IF 1 THEN UPDATE stock SET n = n + 1 WHERE item = 1; END IF": false,
		})
	}
	effects := 0
	for statement, commits := range statements {
		if !commits {
			effects++
		}
		for _, returned := range []error{errors.New("no"), nil} {
			out, err := box.Do(t.Context(), claim(fmt.Sprint(statement, returned)), func(ctx context.Context) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				_, err = tx.ExecContext(ctx, statement)
				return errors.Join(err, returned)
			})
			if errors.Is(err, inbox.ErrSplit) != commits || !commits && (out == inbox.Processed) != (returned == nil) {
				t.Errorf("%s, returned %v: %s, %v", statement, returned, out, err)
			}
		}
	}
	if n := count(t, db, "SELECT n FROM stock WHERE item = 1"); n != effects {
		t.Errorf("%d effects, want %d", n, effects)
	}
}

// TestTemporaryTables checks that a handler can use them, and that a USE which it leaves on the
// connection does not lead the next claim into another database.
func TestTemporaryTables(t *testing.T) {
	t.Parallel()
	box, db, dsn := stock(t, variant{}, mysqlinbox.Config{})
	other := testkit.Name(t)
	exec(t, db, "CREATE DATABASE "+other)
	t.Cleanup(func() { exec(t, openDB(t, dsn), "DROP DATABASE "+other) })
	for _, key := range []string{"a", "b"} {
		out, err := box.Do(t.Context(), claim(key), func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			for _, s := range []string{"CREATE TEMPORARY TABLE mine (a INT)", "INSERT INTO mine VALUES (1)", "DROP TEMPORARY TABLE mine", "USE " + other} {
				if _, err := tx.ExecContext(ctx, s); err != nil {
					return fmt.Errorf("%s: %w", s, err)
				}
			}
			return nil
		})
		if out != inbox.Processed {
			t.Errorf("%s: %s, %v", key, out, err)
		}
	}
	if n := count(t, db, "SELECT count(*) FROM processed_messages"); n != 2 {
		t.Errorf("%d claims", n)
	}
}

// TestUnreadResult checks a handler that sends a statement while a result is open. The driver would
// give up the connection. It is the handler's fault and no outage, and nothing is committed.
func TestUnreadResult(t *testing.T) {
	t.Parallel()
	box, db, _ := stock(t, variant{}, mysqlinbox.Config{})
	exec(t, db, "INSERT INTO scratch SELECT seq FROM "+sequence(100000))
	for _, ignored := range []bool{false, true} {
		out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			rows, err := tx.QueryContext(ctx, "SELECT a FROM scratch")
			if err != nil {
				return err
			}
			defer func() { _ = rows.Close() }()
			if !rows.Next() {
				return rows.Err()
			}
			err = add(ctx, 1)
			if err == nil {
				t.Error("a statement was sent while a result was open")
			}
			if ignored {
				return nil
			}
			return err
		})
		if out != inbox.Failed || inbox.ClassOf(err) != driver.Plain {
			t.Errorf("ignored %t: %s, class %s, %v", ignored, out, inbox.ClassOf(err), err)
		}
	}
	if n := count(t, db, "SELECT count(*) FROM processed_messages"); n != 0 {
		t.Errorf("%d claims", n)
	}
}

// TestStatementTimeout checks that nothing is committed if the handler ignores that the server
// stopped a statement. Such a run counts as an attempt: the next one would take as long.
func TestStatementTimeout(t *testing.T) {
	t.Parallel()
	box, db, _ := stock(t, variant{}, mysqlinbox.Config{Config: inbox.Config{Deadline: time.Minute}})
	statement, number := "SET STATEMENT max_statement_time = 0.01 FOR UPDATE stock SET n = n + 1 WHERE SLEEP(10) = 0", uint16(1969)
	if !testkit.IsMariaDB(t) { // MySQL limits only SELECT
		statement, number = "SELECT /*+ MAX_EXECUTION_TIME(10) */ count(*) FROM stock, "+sequence(100000), 3024
	}
	for _, returns := range []bool{false, true} {
		out, err := box.Do(t.Context(), claim("k"), func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			if err != nil {
				return err
			}
			_, err = tx.ExecContext(ctx, statement)
			if !isNumber(err, number) {
				t.Errorf("the statement was not stopped: %v", err)
			}
			if returns {
				return err
			}
			return nil
		})
		if out != inbox.Failed || inbox.ClassOf(err) != driver.Plain {
			t.Errorf("returned %t: %s, class %s, %v", returns, out, inbox.ClassOf(err), err)
		}
	}
	if n := count(t, db, "SELECT count(*) FROM processed_messages"); n != 0 {
		t.Errorf("%d claims", n)
	}
}

func TestPreparedOnThePool(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	_, _, dsn := stock(t, variant{}, mysqlinbox.Config{})
	c := mysqlinbox.Config{Config: inbox.Config{Service: "shop"}}
	for _, v := range []variant{{}, {own: true}} {
		box, db := v.open(t, dsn, c)
		exec(t, db, "DROP TABLE IF EXISTS prepared", "DELETE FROM processed_messages")
		sqltest.Prepared(t, db, box)
	}
}

func TestArgumentPanics(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range []variant{{}, {own: true}} {
		_, _, dsn := stock(t, v, mysqlinbox.Config{})
		box, db := v.open(t, dsn, mysqlinbox.Config{Config: inbox.Config{Service: "shop"}})
		sqltest.Panics(t, db, box, "SELECT CAST(? AS SIGNED)")
	}
}

package transactions

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

const (
	readStock = "SELECT n FROM stock WHERE id = 1"
	restock   = "UPDATE stock SET n = n + 100 WHERE id = 1"
)

// Two instances with two consumers each handle orders at once, and no attempt may fail.
func TestWithoutSettingsTheBooksAreThoseOfOneLoop(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		const rows = 2
		perWorker := testkit.Size(5, 50)
		clerks := []*clerk{c, c.rival()}
		random := rand.New(rand.NewPCG(1, 2))

		for _, r := range rightInOneLoop {
			first := c.create(r, rows, perWorker)
			orders := map[int]int{}
			var workers sync.WaitGroup
			for worker := range 4 {
				own := make([]order, perWorker)
				for i := range own {
					own[i] = first
					own[i].Row = random.IntN(rows)
					orders[own[i].Row]++
				}

				by := clerks[worker%2]
				consumer := []string{"shop", "returns"}[worker/2]
				workers.Go(func() {
					for _, o := range own {
						err := by.try(consumer, func(ctx context.Context) error { return r.apply(ctx, by.instance, o) })
						if err != nil {
							t.Errorf("%s: %v", r.name, err)
						}
					}
				})
			}
			workers.Wait()

			if n := c.differences(r, first, orders); n > 0 {
				t.Errorf("%s: %d rows differ from the loop's", r.name, n)
			}
		}
	}, allRoutes...)
}

// addOne returns a handler that reads the stock, calls meanwhile, and saves one more.
func (c *clerk) addOne(read string, meanwhile func()) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		n, err := c.number(ctx, read)
		if err != nil {
			return err
		}
		meanwhile()
		return c.exec(ctx, "UPDATE stock SET n = ? WHERE id = 1", n+1)
	}
}

// once returns a func that commits a statement outside of all handlers at its first call.
func (c *clerk) once(statement string) func() {
	return sync.OnceFunc(func() { testkit.Exec(c.t, c.admin, statement) })
}

func TestAWriteBetweenAReadAndItsSaveIsKept(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE TABLE prices (id int, cents int)", "INSERT INTO prices VALUES (1, 5)")
		for _, read := range []string{
			readStock,
			"SELECT n FROM stock WHERE id = 1 ORDER BY id LIMIT 1; -- a comment",
			"SELECT s.n FROM stock s LEFT JOIN prices p ON p.id = s.id WHERE s.id = 1",
			"SELECT n FROM prices LEFT JOIN stock ON stock.id = prices.id",
			"SELECT abs(n) + sign(0) FROM stock AS own",
			"SELECT max(n) FROM stock",
			"SELECT (SELECT n FROM stock)",
		} {
			testkit.Exec(t, c.admin, "UPDATE stock SET n = 0")
			runs := c.process(c.addOne(read, c.once(restock)))
			if n := testkit.Count(t, c.admin, readStock); n != 101 || runs != 2 {
				t.Errorf("%s: the stock is %d after %d runs, want 101 after 2", read, n, runs)
			}
		}
	}, allRoutes...)
}

func TestEachRowOfALoopIsChecked(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "INSERT INTO stock VALUES (2, 0), (3, 0)")
		interfere := c.once("UPDATE stock SET n = 100 WHERE id = 3")
		var id int // the argument is reused
		runs := c.process(func(ctx context.Context) error {
			for id = 1; id <= 3; id++ {
				n, err := c.number(ctx, "SELECT n FROM stock WHERE id = ?", &id)
				if id == 3 {
					interfere()
				}
				if err := errors.Join(err, c.exec(ctx, "UPDATE stock SET n = ? WHERE id = ?", n+1, id)); err != nil {
					return err
				}
			}
			return nil
		})

		c.want("SELECT sum(n) FROM stock", 103)
		if runs != 2 {
			t.Errorf("%d runs, want 2", runs)
		}
	}, mainRoutes...)
}

func TestAHandlerCannotHideThatItsReadWasStale(t *testing.T) {
	eachRoute(t, func(_ *testing.T, c *clerk) {
		for _, disguise := range []error{nil, inbox.Skip, inbox.Permanent(errors.New("no"))} {
			fresh := c.rival() // it has not learned to take the turn
			save := fresh.addOne(readStock, c.once(restock))
			fresh.process(func(ctx context.Context) error {
				if save(ctx) != nil {
					return disguise
				}
				return nil
			})
		}
		c.want(readStock, 303)
	}, mainRoutes...)
}

// On PostgreSQL, a rollback to a savepoint releases the lock that the first check has taken.
func TestAReadIsCheckedAgainAfterARollbackToASavepoint(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		interfere := c.once(restock)
		runs := c.process(func(ctx context.Context) error {
			n, err := c.number(ctx, readStock)
			if err != nil {
				return err
			}
			save := func(ctx context.Context) error { return c.exec(ctx, "UPDATE stock SET n = ? WHERE id = 1", n+1) }

			err = inbox.Savepoint(ctx, func(ctx context.Context) error { return errors.Join(save(ctx), errUndo) })
			if !errors.Is(err, errUndo) {
				return err
			}
			interfere()
			return save(ctx)
		})

		c.want(readStock, 101)
		if runs != 2 {
			t.Errorf("%d runs, want 2", runs)
		}
	}, pqPool, nativeTx)
}

// The first handler waits before its commit until the second has ended, or waits for a lock.
func TestRunsTakeTurnsAtATableThatTheyInsertInto(t *testing.T) {
	handlers := map[string]func(ctx context.Context, c *clerk) error{
		"insert from a maximum": func(ctx context.Context, c *clerk) error {
			return c.exec(ctx, "INSERT INTO seats SELECT 1 FROM (SELECT count(*) AS taken FROM seats) s WHERE taken = 0")
		},
		"insert, then count": func(ctx context.Context, c *clerk) error {
			err := c.exec(ctx, "INSERT INTO seats VALUES (1)")
			n, counted := c.number(ctx, "SELECT count(*) FROM seats")
			if n > 1 {
				return inbox.Skip
			}
			return errors.Join(err, counted)
		},
		"delete, then insert": func(ctx context.Context, c *clerk) error {
			return c.script("DELETE FROM seats WHERE n = 1", "INSERT INTO seats VALUES (1)")(ctx)
		},
	}

	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE TABLE seats (n int)")
		for name, handler := range handlers {
			first := c.rival() // new instances have learned nothing
			rival := c.rival()
			testkit.Exec(t, c.admin, "DELETE FROM seats")
			second := make(chan error, 1)
			first.process(func(ctx context.Context) error {
				if err := handler(ctx, first); err != nil {
					return err
				}
				go func() { second <- rival.try("returns", func(ctx context.Context) error { return handler(ctx, rival) }) }()
				testkit.Until(t, "the second handler", func() bool { return len(second) > 0 || c.someoneWaits() })
				return nil
			})

			testkit.Must(t, <-second)
			if n := testkit.Count(t, c.admin, "SELECT count(*) FROM seats"); n != 1 {
				t.Errorf("%s: %d seats, want 1", name, n)
			}
		}
	}, mainRoutes...)
}

// someoneWaits reports whether a session of the database waits for a lock. InnoDB's DELETE also waits for new rows.
func (c *clerk) someoneWaits() bool {
	query := "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'"
	if c.store == mariaDB {
		query = "SELECT count(*) FROM information_schema.processlist WHERE db = DATABASE() AND " +
			"(state = 'User lock' OR info LIKE 'DELETE%')"
	}
	return testkit.Count(c.t, c.admin, query) > 0
}

// The other writer commits between every read and its save, unless the row is locked.
func TestASlowHandlerBesideABusyWriterFinishes(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		written := 0
		busyWriter := func() {
			tx := must(c.admin.Begin())
			defer tx.Rollback()

			var id int
			if tx.QueryRow("SELECT id FROM stock WHERE id = 1 FOR UPDATE SKIP LOCKED").Scan(&id) == nil {
				must(tx.Exec(restock))
				testkit.Must(t, tx.Commit())
				written += 100
			}
		}

		first := c.process(c.addOne(readStock, busyWriter))
		second := c.process(c.addOne(readStock, busyWriter))
		c.want(readStock, written+2)
		if first != 3 || second != 1 {
			t.Errorf("%d and %d runs, want 3 and 1", first, second)
		}
	}, mainRoutes...)
}

// Each handler has saved its first table before either goes on to its second, which is a deadlock without protection.
func TestTwoTablesInOppositeOrdersDoNotDeadlock(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE TABLE money (id int PRIMARY KEY, n int)", "INSERT INTO money VALUES (1, 0)")
		save := func(ctx context.Context, table string) error {
			n, err := c.number(ctx, "SELECT n FROM "+table+" WHERE id = 1")
			if err != nil {
				return err
			}
			return c.exec(ctx, "UPDATE "+table+" SET n = ? WHERE id = 1", n+1)
		}

		const messages = 10
		var halfway, workers sync.WaitGroup
		halfway.Add(2)
		for consumer, tables := range map[string][2]string{"shop": {"stock", "money"}, "returns": {"money", "stock"}} {
			meet := sync.OnceFunc(func() {
				halfway.Done()
				halfway.Wait()
			})
			workers.Go(func() {
				for range messages {
					err := c.try(consumer, func(ctx context.Context) error {
						err := save(ctx, tables[0])
						meet()
						if err != nil {
							return err
						}
						return save(ctx, tables[1])
					})
					if err != nil {
						t.Errorf("%s: %v", consumer, err)
					}
				}
			})
		}
		workers.Wait()

		c.want("SELECT stock.n + money.n FROM stock, money", 4*messages)
	}, mainRoutes...)
}

// A lock at each read would be a deadlock here: the reads have opposite orders, and the writes have the same.
func TestReadsInOppositeOrdersDoNotWaitForEachOther(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "INSERT INTO stock VALUES (2, 0)")
		var halfway, workers sync.WaitGroup
		halfway.Add(2)
		for _, ids := range [][2]int{{1, 2}, {2, 1}} {
			meet := sync.OnceFunc(func() {
				halfway.Done()
				halfway.Wait()
			})
			workers.Go(func() {
				err := c.try("shop", func(ctx context.Context) error {
					first, errFirst := c.number(ctx, "SELECT n FROM stock WHERE id = ?", ids[0])
					meet()
					second, errSecond := c.number(ctx, "SELECT n FROM stock WHERE id = ?", ids[1])
					read := map[int]int{ids[0]: first, ids[1]: second}
					return errors.Join(errFirst, errSecond,
						c.exec(ctx, "UPDATE stock SET n = ? WHERE id = 1", read[1]+1),
						c.exec(ctx, "UPDATE stock SET n = ? WHERE id = 2", read[2]+1))
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		workers.Wait()

		c.want("SELECT sum(n) FROM stock", 4)
	}, mainRoutes...)
}

func TestHandlersOfDifferentRowsRunSideBySide(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "INSERT INTO stock VALUES (2, 0)")
		c.process(func(ctx context.Context) error {
			err := c.script(readStock, "UPDATE stock SET n = 1 WHERE id = 1")(ctx)
			c.process(c.script("SELECT n FROM stock WHERE id = 2", "UPDATE stock SET n = 1 WHERE id = 2"))
			return err
		})
		if runs := c.handled.Load(); runs != 2 {
			t.Errorf("%d runs for two messages", runs)
		}
	}, mainRoutes...)
}

func TestInTxReturnsATransientErrorAndThenLocksFirst(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		err := c.box.InTx(t.Context(), c.addOne(readStock, c.once(restock)))
		if !isTransient(err) {
			t.Fatalf("got %v, want an error of class Transient", err)
		}
		testkit.Says(t, err.Error(), "SELECT n FROM stock WHERE id = ?", "call InTx again")

		testkit.Must(t, c.box.InTx(t.Context(), c.addOne(readStock, func() {
			c.want("SELECT count(*) FROM (SELECT id FROM stock FOR UPDATE SKIP LOCKED) free", 0)
		})))
		c.want(readStock, 101)
	}, mainRoutes...)
}

func TestABatchKeepsAWriteBetweenItsReadAndItsSave(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		save := c.addOne(readStock, c.once(restock))
		done, err := c.box.DoBatch(t.Context(), "shop", []inbox.Claim{newClaim(), newClaim()}, func(ctx context.Context, _ []int) error {
			return errors.Join(save(ctx), save(ctx))
		})
		if err != nil || !done[0] || !done[1] {
			t.Errorf("done %v: %v", done, err)
		}
		c.want(readStock, 102)
	}, mainRoutes...)
}

func TestADeclaredLevelIsTrustedExceptRepeatableReadOnInnoDB(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		declared := c.database.openClerk(t, c.route, sql.LevelReadCommitted)
		declared.process(declared.addOne(readStock, c.once(restock)))
		c.want(readStock, 1)

		declared = c.database.openClerk(t, c.route, sql.LevelRepeatableRead)
		declared.process(declared.addOne(readStock, c.once(restock)))
		c.want(readStock, 102)
	}, mysqlPool)
}

// A second execution would call the function again, so the next run takes the turn before it reads.
func TestAReadThatWritesIsNotExecutedAgain(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE TABLE visits (n int)",
			"CREATE FUNCTION visit(n int) RETURNS int AS 'INSERT INTO visits VALUES (n) RETURNING n' LANGUAGE sql")
		save := c.addOne("SELECT visit(n) FROM stock", func() {})
		if runs := [2]int{c.process(save), c.process(save)}; runs != [2]int{2, 1} {
			t.Errorf("runs %d, want 2 and then 1", runs)
		}
		c.want("SELECT count(*) FROM visits", 2)
	}, pqPool)
}

func TestAReadInABatchOfPgxIsChecked(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		interfere := c.once(restock)
		save := func(ctx context.Context) error {
			var n int
			var batch pgx.Batch
			batch.Queue(readStock).QueryRow(func(row pgx.Row) error { return row.Scan(&n) })
			err := must(pgxinbox.Tx(ctx)).SendBatch(ctx, &batch).Close()
			interfere()
			return errors.Join(err, pgxinbox.Queue(ctx, "UPDATE stock SET n = $1 WHERE id = 1", n+1))
		}
		if runs := [2]int{c.process(save), c.process(save)}; runs != [2]int{2, 1} {
			t.Errorf("runs %d, want 2 and then 1", runs)
		}
		c.want(readStock, 102)
	}, nativeTx)
}

// A locking read finds only the rows that the policy for UPDATE admits, so it cannot be compared with the first read.
func TestRowSecurityMakesNoReadStale(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "INSERT INTO stock VALUES (2, 0)",
			"ALTER TABLE stock ENABLE ROW LEVEL SECURITY", "GRANT ALL ON stock TO pg_monitor",
			"CREATE POLICY reads ON stock FOR SELECT USING (true)", "CREATE POLICY writes ON stock FOR UPDATE USING (id = 1)")
		asTenant := func(save func(ctx context.Context) error) func(ctx context.Context) error {
			return func(ctx context.Context) error {
				return errors.Join(c.exec(ctx, "SET LOCAL ROLE pg_monitor"), save(ctx))
			}
		}

		const read = "SELECT n FROM stock ORDER BY id"
		quiet := c.process(asTenant(c.addOne(read, func() {})))
		disturbed := c.process(asTenant(c.addOne(read, c.once(restock))))
		c.want(readStock, 102)
		if quiet != 1 || disturbed != 2 {
			t.Errorf("%d and %d runs, want 1 and 2", quiet, disturbed)
		}
	}, pqTx)
}

// A declared level turns the protection off, so it shows the round trips without it.
func TestOnlyAnUnprotectedReadCostsARoundTrip(t *testing.T) {
	const (
		atomic = "UPDATE stock SET n = n + 1 WHERE id = 1"
		save   = "UPDATE stock SET n = 4 WHERE id = 1"
		sell   = "INSERT INTO sales VALUES (1)"
	)
	cases := []struct {
		statements        []string
		more, moreOnMySQL int
	}{
		{[]string{atomic, sell}, 0, 0},
		{[]string{atomic, readStock}, 0, 0},
		{[]string{readStock + " FOR UPDATE", save}, 0, 0},
		{[]string{readStock + " FOR UPDATE", "SELECT count(*) FROM sales", sell}, 0, 0},
		{[]string{readStock, atomic + " AND n = 5"}, 0, 0},
		{[]string{readStock, atomic + " AND n < 5"}, 0, 0},
		{[]string{"SELECT n FROM stock WHERE id = 7", "INSERT INTO stock VALUES (7, 0)", "DELETE FROM stock WHERE id = 7"}, 0, 0},
		{[]string{"SELECT count(*) FROM sales", atomic}, 0, 0},
		{[]string{readStock, save}, 1, 1},
		{[]string{"SELECT count(*) FROM sales", sell}, 1, 2}, // MySQL releases a named lock after the commit
		{[]string{sell, readStock}, 1, 2},
		{[]string{"INSERT INTO stock VALUES (8, 0)", "SELECT n FROM stock WHERE id = 8", "DELETE FROM stock WHERE id = 8"}, 1, 1},
	}

	t.Parallel()
	for _, r := range testkit.Sample(t, pqPool, pqTx, nativeTx, route{name: "mysql-Tx", driver: mariaDB, onTx: true}) {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { // see eachDriverWithoutHeartbeats
				d, proxy := databaseFor(t, r.driver).proxied(t)
				testkit.Exec(t, d.admin, "CREATE TABLE sales (n int)")
				trips := func(c *clerk, statements []string) int {
					fewest := math.MaxInt // a run that opens a connection or prepares a statement has more
					for range 2 * warmUp {
						before := proxy.RoundTrips()
						c.process(c.script(statements...))
						fewest = min(fewest, int(proxy.RoundTrips()-before))
					}
					return fewest
				}

				protected := d.openClerk(t, r, sql.LevelDefault)
				declared := d.openClerk(t, r, sql.LevelReadCommitted)
				for _, c := range cases {
					more := trips(protected, c.statements) - trips(declared, c.statements)
					want := c.more
					if d.isMySQL {
						want = c.moreOnMySQL
					}
					if more > want {
						t.Errorf("%q: %d more round trips, want %d", c.statements, more, want)
					}
				}
			})
		})
	}
}

// Each run finds another table changed, so no precaution of an earlier run helps.
func TestTheRepeatsOfAnAttemptAreLimited(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		const runs = 6
		err := c.try("shop", func(ctx context.Context) error {
			table := "stock_" + strconv.FormatInt(c.handled.Load(), 10)
			testkit.Exec(t, c.admin, "CREATE TABLE "+table+" AS SELECT 1 AS n")
			_, err := c.number(ctx, "SELECT n FROM "+table)
			testkit.Exec(t, c.admin, "UPDATE "+table+" SET n = 2")
			return errors.Join(err, c.exec(ctx, "UPDATE "+table+" SET n = 3"))
		})
		if !isTransient(err) || c.handled.Load() != runs {
			t.Fatalf("got %v after %d runs, want an error of class Transient after %d", err, c.handled.Load(), runs)
		}
		testkit.Says(t, err.Error(), "SELECT n FROM stock_6", "FOR UPDATE")
	}, pqPool, nativePool)
}

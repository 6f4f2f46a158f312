package transactions

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// This file has programs that are right on a plain pool, which the checks must neither break nor slow down much.

// In each run of the handler, a plain transaction holds the till, and goes on to the goods once the handler waits.
func TestProgramsThatWriteInTheSameOrderDoNotDeadlock(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		c.addGoods(10)

		for _, read := range []string{"SELECT n FROM goods WHERE id = {id}", "SELECT max(n) FROM goods WHERE id = {id}"} {
			p := program{statements: []string{read, "UPDATE tills SET n = n + 1 WHERE id = 1", "UPDATE goods SET n = {n} WHERE id = {id}"}}
			testkit.Exec(t, c.admin, "UPDATE goods SET n = 100")
			consumer := c.newConsumer()
			want := 100

			for range 2 { // the second message has the precautions of the first
				want++
				var rivals sync.WaitGroup
				err := c.try(consumer, c.handler(p, 10, func(statement int) {
					if statement > 0 {
						return
					}
					rivals.Wait()
					want += 10
					tx := must(c.admin.Begin())
					must(tx.Exec("UPDATE tills SET n = n + 1 WHERE id = 1"))
					rivals.Go(func() {
						testkit.Until(t, "the handler to wait", func() bool { return c.isBusyWith("tills") })
						_, err := tx.Exec("UPDATE goods SET n = n + 10 WHERE id = 10")
						if err := errors.Join(err, tx.Commit()); err != nil {
							t.Errorf("%s: the rival: %v", read, err)
						}
					})
				}))
				rivals.Wait()
				if err != nil {
					t.Errorf("%s: the handler: %v", read, err)
				}
			}
			c.want("SELECT n FROM goods WHERE id = 10", want)
		}
	}, mainRoutes...)
}

// The second message is handled while the first one's transaction is open.
func TestHandlersOfDifferentRowsDoNotTakeTurns(t *testing.T) {
	const (
		insert   = "INSERT INTO goods (id, n) VALUES ({id}, 1)"
		read     = "SELECT n FROM goods WHERE id = {id}"
		note     = "INSERT INTO notes VALUES ({id})"
		price    = "SELECT cents FROM prices WHERE id = 1"
		neighbor = "SELECT n FROM stock WHERE id = {id}"
		save     = "UPDATE stock SET n = {n} WHERE id = {id}"
	)
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		id := 1
		for _, statements := range [][]string{
			{insert, read},
			{read, insert},
			{read, insert, read},
			{note, price},
			{note, read, insert, price},
			{note, neighbor, save, price, neighbor},
			{price, note, insert, price, read},
			{"SELECT DISTINCT s.n FROM prices LEFT JOIN stock s ON s.id = {id}", save},
		} {
			consumer := c.newConsumer()
			handle := func(meanwhile func()) {
				id++
				testkit.Exec(t, c.admin, fmt.Sprintf("INSERT INTO stock VALUES (%d, 0)", id))
				handler := c.handler(program{statements: statements, readAt: -1}, id, func(int) {})
				err := c.try(consumer, func(ctx context.Context) error {
					defer meanwhile()
					return handler(ctx)
				})
				if err != nil {
					t.Errorf("%q: %v", statements, err)
				}
			}

			c.handled.Store(0)
			handle(func() {}) // it learns which flags to postpone
			handle(sync.OnceFunc(func() { handle(func() {}) }))
			if runs := c.handled.Load(); runs != 3 {
				t.Errorf("%q: %d runs for 3 messages", statements, runs)
			}
		}
	}, mainRoutes...)
}

func TestASignUpInInTxDoesNotWaitForAnImportOfOtherNames(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		signUp := func(id int) func(context.Context) error {
			return c.script(fmt.Sprint("SELECT n FROM stock WHERE id = ", id), fmt.Sprintf("INSERT INTO stock VALUES (%d, 0)", id))
		}
		testkit.Must(t, c.box.InTx(t.Context(), func(ctx context.Context) error {
			return errors.Join(signUp(2)(ctx), signUp(3)(ctx), c.box.InTx(t.Context(), signUp(4)))
		}))
		c.want("SELECT count(*) FROM stock", 4)
	}, mainRoutes...)
}

// overwriters save a row of goods that they have read, after a write that has changed the result of that read.
var overwriters = [][]string{
	{"SELECT n FROM goods WHERE id >= {id} ORDER BY id", "INSERT INTO goods (id, n) VALUES ({id} + 2, 1)"},
	{"SELECT g.n + 1000 * t.n FROM tills t JOIN goods g ON g.id = {id}", "UPDATE tills SET n = n + 1"},
	{"SELECT g.n + 1000 * t.n FROM tills t LEFT JOIN goods g ON g.id = {id} LIMIT 1", "UPDATE tills SET n = n + 1"},
	{"SELECT DISTINCT g.n + 1000 * t.n FROM tills t JOIN (SELECT n FROM goods WHERE id = {id}) g ON true", "UPDATE tills SET n = n + 1"},
}

func TestInTxFailsOnlyBesideARivalAfterItHasOverwrittenARead(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		id := 0
		for _, statements := range overwriters {
			p := program{statements: append(slices.Clone(statements), "UPDATE goods SET n = {n} WHERE id = {id}")}
			for moment := range 3 { // 0 is without a rival
				id += 10
				c.addGoods(id)
				fresh := c.rival()
				want := 101
				job := fresh.handler(p, id, func(statement int) {
					if statement != moment || moment == 0 || want > 101 {
						return
					}
					if tx := c.addTen(id); tx != nil {
						want += 10
						testkit.Must(t, tx.Commit())
					}
				})

				err := fresh.box.InTx(t.Context(), job)
				if want > 101 && isTransient(err) {
					err = fresh.box.InTx(t.Context(), job)
				}
				if got := testkit.Count(t, c.admin, fmt.Sprint("SELECT n FROM goods WHERE id = ", id)); err != nil || got != want {
					t.Errorf("%s, rival before statement %d: got %d and %v, want %d", p, moment, got, err, want)
				}
			}
		}

		findOrCreate := c.script("SELECT n FROM stock WHERE n = 7", "INSERT INTO stock VALUES (2, 7)", restock)
		testkit.Must(t, c.box.InTx(t.Context(), findOrCreate))
	}, mainRoutes...)
}

// The handler learns to lock the goods early, but not before the till, which it writes first.
func TestAnOverwrittenReadIsLockedAtTheFirstWrite(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		id := 0
		for _, statements := range overwriters {
			p := program{statements: append(slices.Clone(statements), "UPDATE goods SET n = {n} WHERE id = {id}")}
			consumer := c.newConsumer()
			c.handled.Store(0)
			for range 2 {
				id += 10
				c.addGoods(id)
				testkit.Must(t, c.try(consumer, c.handler(p, id, func(statement int) {
					if statement != 1 {
						return
					}
					tx := c.addTen(id)
					if tx == nil {
						t.Errorf("%s: the row is locked right after the read", p)
						return
					}
					testkit.Must(t, tx.Rollback())
				})))
			}
			if runs := c.handled.Load(); runs > 3 {
				t.Errorf("%s: %d runs for 2 messages", p, runs)
			}
		}
	}, mainRoutes...)
}

// From the second message on, the handler has the table's turn before its read. That does not hold off a plain pool.
func TestAnUpsertKeepsARowThatAppearedAfterTheRead(t *testing.T) {
	eachRoute(t, func(_ *testing.T, c *clerk) {
		upsert := "INSERT INTO stock VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET n = excluded.n"
		if c.store == mariaDB {
			upsert = "REPLACE INTO stock VALUES (?, ?)"
		}
		for _, id := range []int{2, 3} {
			interfere := c.once(fmt.Sprintf("INSERT INTO stock VALUES (%d, 100)", id))
			c.process(func(ctx context.Context) error {
				n, err := c.number(ctx, "SELECT n FROM stock WHERE id = ?", id)
				interfere()
				return errors.Join(err, c.exec(ctx, upsert, id, n+1))
			})
		}
		c.want("SELECT sum(n) FROM stock", 202)
	}, mainRoutes...)
}

// A shared lock would cover only the index on MariaDB, and the rival could change the second row.
func TestTheFirstSaveLocksAllRowsThatAJoinHasFoundByAnIndex(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		for id := 10; id <= 200; id += 10 {
			c.addGoods(id)
		}
		p := program{statements: []string{
			"SELECT DISTINCT g.id * 1000 + g.n AS n FROM goods g JOIN (SELECT id * {id} AS id FROM prices) p ON g.shelf = p.id ORDER BY 1",
			"UPDATE goods SET n = 7 WHERE id = {id} + 1",
			"UPDATE goods SET n = {n} WHERE id = {id}",
		}}
		c.process(c.handler(p, 10, func(statement int) {
			if statement < 2 {
				return
			}
			if tx := c.addTen(10); tx != nil {
				t.Error("the row is not locked")
				testkit.Must(t, tx.Rollback())
			}
		}))
	}, mainRoutes...)
}

// The rollback releases each lock that a run could take before the read, and the read cannot be executed twice.
func TestAReadInASavepointThatIsRolledBackLosesNoUpdate(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE FUNCTION same(v int) RETURNS int AS 'SELECT v' LANGUAGE sql")
		handler := func(meanwhile func()) func(context.Context) error {
			return func(ctx context.Context) error {
				var n int
				_ = inbox.Savepoint(ctx, func(ctx context.Context) (err error) {
					n, err = c.number(ctx, "SELECT same(n) FROM stock WHERE id = 1")
					return errors.Join(err, errUndo)
				})
				meanwhile()
				return c.exec(ctx, "UPDATE stock SET n = ? WHERE id = 1", n+1)
			}
		}

		c.process(handler(c.once(restock)))
		disturbed := handler(c.once(restock))
		if err := c.try("shop", disturbed); isTransient(err) { // a serialization failure
			c.process(disturbed)
		}
		c.want(readStock, 202)
	}, pqPool, nativeTx)
}

func TestARepositoryThatReloadsItsRowIsNotRaisedOnMySQL(t *testing.T) {
	eachDriver(t, func(t *testing.T, d database) {
		s := d.open(t, inbox.Config{})
		runs := 0
		_, err := s.do(newClaim(), func(ctx context.Context) error {
			runs++
			tx := must(s.joined.BeginTx(ctx, nil))
			var n int
			testkit.Must(t, tx.QueryRowContext(ctx, readStock).Scan(&n))
			must(tx.ExecContext(ctx, "UPDATE stock SET n = ? WHERE id = ?", n+1, 1))
			return errors.Join(tx.QueryRowContext(ctx, readStock).Scan(&n), tx.Commit())
		})
		if err != nil || runs != 1 {
			t.Errorf("%d runs, and %v", runs, err)
		}
	}, mariaDB)
}

// The catalog is asked for a name in all schemas, so its answer must hold for each search_path.
func TestAKeyOrViewOfAnotherSchemaExemptsNothing(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE SCHEMA tenant", "CREATE TABLE tenant.stock (id int, n int)",
			`CREATE TABLE "Offers" (n int)`, `CREATE VIEW tenant."Offers" AS SELECT id, n FROM tenant.stock`)
		asTenant := func(handler func(context.Context) error) func(context.Context) error {
			return func(ctx context.Context) error {
				return errors.Join(c.exec(ctx, "SET LOCAL search_path = tenant"), handler(ctx))
			}
		}
		testkit.Must(t, c.try("returns", c.script("SELECT n FROM stock WHERE id = 2", "INSERT INTO stock VALUES (2, 0)", `SELECT n FROM "Offers"`)))

		interfere := c.once("INSERT INTO tenant.stock VALUES (1, 1)")
		c.process(asTenant(func(ctx context.Context) error {
			n, err := c.number(ctx, readStock)
			if interfere(); n > 0 {
				return err
			}
			return c.exec(ctx, "INSERT INTO stock VALUES (1, 1)")
		}))
		c.process(asTenant(c.addOne(`SELECT n FROM "Offers"`, c.once("UPDATE tenant.stock SET n = n + 100"))))
		c.want("SELECT sum(n) FROM tenant.stock", 102)
	}, pqTx, nativeTx)
}

func TestARunThatLosesTheRaceForAKeyIsRepeated(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		getOrCreate := func(id int) func(context.Context) error {
			interfere := c.once(fmt.Sprintf("INSERT INTO stock VALUES (%d, 100)", id))
			return func(ctx context.Context) error {
				n, err := c.number(ctx, "SELECT n FROM stock WHERE id = ?", id)
				interfere()
				if n > 0 {
					return c.exec(ctx, "UPDATE stock SET n = ? WHERE id = ?", n+1, id)
				}
				if errors.Join(err, c.exec(ctx, "INSERT INTO stock VALUES (?, 1)", id)) != nil {
					return inbox.Permanent(errors.New("it exists"))
				}
				return nil
			}
		}

		for _, id := range []int{2, 4} {
			if runs := c.process(getOrCreate(id)); runs != 2 {
				t.Errorf("%d runs, want 2", runs)
			}
		}
		job := getOrCreate(3)
		if err := c.box.InTx(t.Context(), job); !isTransient(err) {
			t.Errorf("got %v from InTx, want an error of class Transient", err)
		}
		testkit.Must(t, c.box.InTx(t.Context(), job))
		c.want("SELECT sum(n) FROM stock", 303)

		// A duplicate that no repeat can find is the handler's own error.
		collide := c.script("SELECT n FROM stock WHERE id = 9", "INSERT INTO stock VALUES (1, 9)")
		_ = c.box.InTx(t.Context(), collide)
		for _, err := range []error{c.try("shop", collide), c.box.InTx(t.Context(), collide)} {
			if err == nil || isTransient(err) {
				t.Errorf("got %v, want the duplicate", err)
			}
		}
	}, allRoutes...)
}

// All 32 handlers have read the price before the first one commits, and none is repeated.
func TestHandlersThatInsertAndReadAPriceCommitSideBySide(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		const instances, each = 8, 4
		testkit.Exec(t, c.admin, "CREATE TABLE sales (n int)")

		var priced, handlers sync.WaitGroup
		priced.Add(instances * each)
		for range instances {
			by := c.rival()
			for range each {
				hasPrice := sync.OnceFunc(priced.Done)
				handlers.Go(func() {
					runs := by.process(func(ctx context.Context) error {
						err := by.script("INSERT INTO sales VALUES (1)", readStock)(ctx)
						hasPrice()
						priced.Wait()
						return err
					})
					if runs != 1 {
						t.Errorf("%d runs", runs)
					}
				})
			}
		}
		handlers.Wait()
		c.want("SELECT count(*) FROM sales", instances*each)
	}, pqPool, mysqlPool)
}

func TestAnAtomicUpdateTakesThreeRoundTripsAndAnInsertWithAPriceFive(t *testing.T) {
	t.Parallel()
	for _, r := range testkit.Sample(t, pqPool, nativePool, mysqlPool) {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { // see eachDriverWithoutHeartbeats
				d, proxy := databaseFor(t, r.driver).proxied(t)
				d.needCache(t)
				testkit.Exec(t, d.admin, "CREATE TABLE sales (n int)")
				c := d.openClerk(t, r, sql.LevelDefault)

				for want, statements := range map[int][]string{
					3: {"UPDATE stock SET n = n + {n} WHERE id = {id}"},
					5: {"INSERT INTO sales VALUES ({id})", "SELECT n FROM stock WHERE id = {id}"},
				} {
					fewest := math.MaxInt
					for range 2 * warmUp {
						before := proxy.RoundTrips()
						c.process(c.handler(program{statements: statements, readAt: -1}, 1, func(int) {}))
						fewest = min(fewest, int(proxy.RoundTrips()-before))
					}
					if fewest > want {
						t.Errorf("%q: %d round trips, want %d", statements, fewest, want)
					}
				}
			})
		})
	}
}

// A failed attempt would let later messages of the queue overtake this one.
func TestAMessageWaitsForATurnBeyondLockWait(t *testing.T) {
	routes := []route{pqPool, mysqlPool}
	for i := range routes {
		routes[i].lockWait = time.Second
	}
	eachRoute(t, func(t *testing.T, c *clerk) {
		testkit.Exec(t, c.admin, "CREATE TABLE seats (n int)")
		book := c.script("SELECT count(*) FROM seats", "INSERT INTO seats VALUES (1)")

		waiter := make(chan error, 1)
		c.process(func(ctx context.Context) error {
			err := book(ctx)
			go func() { waiter <- c.try("returns", book) }()
			testkit.Until(t, "the end of a wait", func() bool { return c.handled.Load() > 2 || len(waiter) > 0 })
			return err
		})
		testkit.Must(t, <-waiter)
		c.want("SELECT count(*) FROM seats", 2)
	}, routes...)
}

// Sekali can lock neither the rows of the view, nor those of the procedure.
func TestInTxNeverLosesAnUpdateThatItCannotLock(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		c.addGoods(10)
		p := program{statements: []string{"SELECT n FROM totals WHERE id = {id}", "CALL save({id}, {n})"}}
		interfere := c.once("UPDATE goods SET n = n + 10")
		job := c.handler(p, 10, func(statement int) {
			if statement > 0 {
				interfere()
			}
		})

		err := c.box.InTx(t.Context(), job)
		c.want("SELECT n FROM goods WHERE id = 10", 110)
		if c.store == mariaDB {
			if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "FOR UPDATE") {
				t.Errorf("got %v, want a refusal that names FOR UPDATE", err)
			}
			return
		}

		if !isTransient(err) {
			t.Errorf("got %v, want an error of class Transient", err)
		}
		testkit.Must(t, c.box.InTx(t.Context(), job))
		c.want("SELECT n FROM goods WHERE id = 10", 111)
	}, mainRoutes...)
}

func TestAUserWhoMayNotUpdateCanCountAndInsertAtRepeatableRead(t *testing.T) {
	t.Parallel()
	d := databaseFor(t, mariaDB)
	config := must(mysql.ParseDSN(d.dsn))
	config.User = "clerk_" + config.DBName[max(0, len(config.DBName)-20):]
	testkit.Exec(t, d.admin, "CREATE TABLE seats (n int)",
		"CREATE USER "+config.User+" IDENTIFIED BY '"+config.Passwd+"'", "GRANT SELECT, INSERT ON seats TO "+config.User)
	t.Cleanup(func() { must(d.admin.Exec("DROP USER " + config.User)) })

	tables := must(d.admin.Query("SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name <> 'seats'"))
	for tables.Next() {
		var table string
		testkit.Must(t, tables.Scan(&table))
		testkit.Exec(t, d.admin, "GRANT ALL ON "+table+" TO "+config.User)
	}

	d.dsn = config.FormatDSN()
	c := d.openClerk(t, mysqlPool, sql.LevelRepeatableRead)
	interfere := c.once("INSERT INTO seats VALUES (1)")
	c.process(func(ctx context.Context) error {
		taken, err := c.number(ctx, "SELECT count(*) FROM seats")
		interfere()
		return errors.Join(err, c.exec(ctx, "INSERT INTO seats VALUES (?)", taken+1))
	})
	c.want("SELECT max(n) FROM seats", 2)
}

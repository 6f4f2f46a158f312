package transactions

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A form is a statement for each server, or "" if the server has no such form. {id} is the row, and {n} its new value.
type form struct{ postgres, mySQL string }

func both(statement string) form { return form{statement, statement} }

// readForms return the n of a row of goods.
var readForms = []form{
	both("SELECT n FROM goods WHERE id = {id}"),
	both("SELECT g.n FROM goods AS g WHERE g.tenant = 1 AND (g.id = {id}) ORDER BY g.id LIMIT 1"),
	both("SELECT n FROM goods WHERE id IN ({id}, {id} + 1) ORDER BY id"),
	both("SELECT twice FROM goods WHERE id = {id}"),
	both("SELECT sum(n) FROM goods WHERE id = {id} GROUP BY id"),
	both("SELECT sum(n) FROM goods WHERE id IN ({id}, {id} + 1) GROUP BY id ORDER BY id"),
	both("SELECT coalesce(max(n), 0) FROM goods WHERE id = {id}"),
	both("SELECT DISTINCT n FROM goods WHERE id = {id}"),
	both("SELECT DISTINCT g.id * 1000 + g.n AS n FROM goods g JOIN (SELECT id * {id} AS id FROM prices) p ON g.shelf = p.id ORDER BY 1"),
	both("WITH one AS (SELECT n FROM goods WHERE id = {id}) SELECT n FROM one"),
	both("SELECT (SELECT n FROM goods WHERE id = {id})"),
	both("SELECT n FROM (SELECT id, n FROM goods WHERE id = {id}) one"),
	both("SELECT n FROM goods WHERE id = {id} UNION ALL SELECT 0 FROM prices WHERE id = 0"),
	both("SELECT g.n FROM goods g JOIN prices p ON p.id = g.tenant WHERE g.id = {id}"),
	both("SELECT g.n FROM prices p LEFT JOIN goods g ON g.id = {id} WHERE p.id = 1"),
	both("SELECT g.n + 0 * t.n FROM goods g, tills t WHERE g.id = {id} AND t.id = 1"),
	both("SELECT b.n FROM goods a JOIN goods b ON b.id = a.id - 1 WHERE a.id = {id} + 1"),
	both("SELECT (SELECT n FROM goods WHERE goods.id = p.id * {id}) FROM prices p WHERE p.id = 1"),
	both("SELECT (SELECT n FROM goods WHERE id = {id}) FROM prices WHERE id = 1 FOR UPDATE"),
	both("SELECT first_value(n) OVER () FROM goods WHERE id = {id}"),
	both("SELECT n FROM offers WHERE id = {id}"),
	both("SELECT n FROM totals WHERE id = {id}"),
	both("SELECT same(n) FROM goods WHERE id = {id}"),
	{postgres: "SELECT (to_jsonb(g) ->> 'n')::int FROM goods g WHERE id = {id}"},
	{
		"SELECT n + 1000 * (1 + (extract(microseconds FROM clock_timestamp()))::int % 1000000) FROM goods WHERE id = {id}",
		"SELECT n + 1000 * (1 + MICROSECOND(NOW(3))) FROM goods WHERE id = {id}",
	},
}

// saveForms replace the n of a row.
var saveForms = []form{
	both("UPDATE goods SET n = {n} WHERE id = {id}"),
	both("UPDATE goods SET tenant = 1, n = {n} WHERE tenant = 1 AND id = {id}"),
	both("UPDATE goods AS g SET n = coalesce({n}, n) WHERE g.id = {id}"),
	both("UPDATE goods SET n = {n}, visits = visits + 1 WHERE id = {id} AND (visits = 0 OR visits > 0)"),
	both("UPDATE goods SET n = CASE id WHEN {id} THEN {n} ELSE n END WHERE id BETWEEN {id} AND {id}"),
	both("UPDATE goods SET n = {n} WHERE id IN (SELECT id * {id} FROM prices)"),
	both("UPDATE offers SET n = {n} WHERE id = {id}"),
	both("CALL save({id}, {n})"),
	{
		"INSERT INTO goods (id, n) VALUES ({id}, {n}) ON CONFLICT (id) DO UPDATE SET n = excluded.n",
		"INSERT INTO goods (id, n) VALUES ({id}, {n}) ON DUPLICATE KEY UPDATE n = VALUES(n)",
	},
	{
		"UPDATE goods SET n = {n} FROM prices p WHERE p.id = goods.tenant AND goods.id = {id}",
		"UPDATE prices p, goods g SET g.n = {n} WHERE p.id = g.tenant AND g.id = {id}",
	},
	{
		"MERGE INTO goods g USING prices p ON g.id = p.id * {id} WHEN MATCHED THEN UPDATE SET n = {n}",
		"REPLACE INTO goods (id, shelf, n) VALUES ({id}, {id}, {n})",
	},
	{ // as bun saves many rows
		postgres: `WITH "_data" ("id", "n") AS (VALUES ` + strings.Repeat("(-1::INT, 0::INT), ", 500) + `({id}::INT, {n}::INT)) ` +
			`UPDATE "public"."goods" AS "g" SET "n" = _data."n" FROM _data WHERE ("g"."id" = _data."id")`,
	},
}

// harmlessForms change no n of the row.
var harmlessForms = []form{
	both("UPDATE tills SET n = n + 1 WHERE id = 1"),
	both("INSERT INTO notes VALUES ({id})"),
	both("SELECT cents FROM prices WHERE id = 1"),
	both("SELECT count(*) FROM goods WHERE id > {id}"),
	both("SELECT n FROM goods WHERE id = {id} + 1 FOR UPDATE"),
	both("UPDATE goods SET n = n + 1 WHERE id = {id} + 1"),
	both("UPDATE goods SET n = n + 1 WHERE id = {id} + 1 AND n > 0"),
	both("UPDATE goods SET visits = visits + 1 WHERE id = {id}"),
	both("DELETE FROM goods WHERE id = {id} + 2"),
	both(undone + "UPDATE goods SET visits = 5 WHERE id = {id}"),
}

// undone precedes a statement that is rolled back to a savepoint.
const undone = "undo: "

func (c *clerk) createGoods() {
	testkit.Exec(c.t, c.admin,
		`CREATE TABLE goods (id int PRIMARY KEY, tenant int DEFAULT 1, n int, visits int DEFAULT 0, shelf int,
			twice int GENERATED ALWAYS AS (n + 1000) STORED)`,
		"CREATE INDEX goods_shelf ON goods (shelf)",
		"CREATE VIEW offers AS SELECT id, n FROM goods",
		"CREATE VIEW totals AS SELECT id, max(n) AS n FROM offers GROUP BY id",
		"CREATE TABLE prices (id int PRIMARY KEY, cents int)", "INSERT INTO prices VALUES (1, 5)",
		"CREATE TABLE tills (id int PRIMARY KEY, n int)", "INSERT INTO tills VALUES (1, 0)",
		"CREATE TABLE notes (id int)")
	if c.store == mariaDB {
		testkit.Exec(c.t, c.admin, "CREATE PROCEDURE save(i int, v int) UPDATE goods SET n = v WHERE id = i",
			"CREATE FUNCTION same(v int) RETURNS int DETERMINISTIC RETURN v")
		return
	}
	testkit.Exec(c.t, c.admin, "CREATE PROCEDURE save(i int, v int) AS 'UPDATE goods SET n = v WHERE id = i' LANGUAGE sql",
		"CREATE FUNCTION same(v int) RETURNS int AS 'SELECT v' LANGUAGE sql")
}

func (c *clerk) drawForm(random *rand.Rand, forms []form) string {
	for {
		drawn := forms[random.IntN(len(forms))]
		statement := drawn.postgres
		if c.store == mariaDB {
			statement = drawn.mySQL
		}
		if statement != "" {
			return statement
		}
	}
}

// program adds 1 to a row of goods. The statement at readAt reads the row, and the last one saves it.
type program struct {
	statements []string
	readAt     int
	// inlines says that the values are in the text, and no arguments.
	inlines bool
}

func (p program) String() string {
	return fmt.Sprintf("%.150q, values in the text: %t", p.statements, p.inlines)
}

func (c *clerk) drawProgram(random *rand.Rand) program {
	p := program{readAt: random.IntN(3) / 2, inlines: random.IntN(3) == 0}
	for range p.readAt {
		p.statements = append(p.statements, c.drawForm(random, harmlessForms))
	}
	p.statements = append(p.statements, c.drawForm(random, readForms))
	for range random.IntN(3) {
		p.statements = append(p.statements, c.drawForm(random, harmlessForms))
	}
	p.statements = append(p.statements, c.drawForm(random, saveForms))
	return p
}

// fill replaces the names in braces of a form.
func fill(statement string, inlines bool, values map[string]int) (query string, args []any) {
	for {
		before, rest, found := strings.Cut(statement, "{")
		query += before
		if !found {
			return query, args
		}

		var name string
		name, statement, _ = strings.Cut(rest, "}")
		if inlines {
			query += strconv.Itoa(values[name])
		} else {
			query += "?"
			args = append(args, values[name])
		}
	}
}

// handler runs a program on a row. It calls before with the index of each statement.
func (c *clerk) handler(p program, id int, before func(statement int)) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		var n int
		for i, statement := range p.statements {
			before(i)
			statement, isUndone := strings.CutPrefix(statement, undone)
			query, args := fill(statement, p.inlines, map[string]int{"id": id, "n": n%1000 + 1})

			var err error
			switch {
			case i == p.readAt:
				n, err = c.number(ctx, query, args...)
			case isUndone:
				err = inbox.Savepoint(ctx, func(ctx context.Context) error { return cmp.Or(c.exec(ctx, query, args...), errUndo) })
			case strings.HasPrefix(query, "SELECT"):
				_, err = c.number(ctx, query, args...)
			default:
				err = c.exec(ctx, query, args...)
			}
			if err != nil && !errors.Is(err, errUndo) {
				return err
			}
		}
		return nil
	}
}

// addGoods inserts a row with 100, and its neighbour.
func (c *clerk) addGoods(id int) {
	testkit.Exec(c.t, c.admin, fmt.Sprintf("INSERT INTO goods (id, shelf, n) VALUES (%[1]d, %[1]d, 100), (%[1]d + 1, %[1]d, 100)", id))
}

// addTen adds 10 on the plain pool, and leaves the transaction open. It returns nil if it would have to wait for a lock.
func (c *clerk) addTen(id int) *sql.Tx {
	first := fmt.Sprintf("SELECT n FROM goods WHERE id = %d FOR UPDATE NOWAIT", id)
	if c.store != mariaDB {
		first = "LOCK TABLE goods IN ROW EXCLUSIVE MODE NOWAIT; " + first
	}

	tx := must(c.admin.Begin())
	if _, err := tx.Exec(first); err != nil {
		testkit.Must(c.t, tx.Rollback())
		return nil
	}
	must(tx.Exec(fmt.Sprintf("UPDATE goods SET n = n + 10 WHERE id = %d", id)))
	return tx
}

// isBusyWith reports whether a session waits for a lock. On MySQL, any running statement with one of the words counts.
func (c *clerk) isBusyWith(words string) bool {
	if c.store != mariaDB {
		return c.someoneWaits()
	}
	return testkit.Count(c.t, c.admin, "SELECT count(*) FROM information_schema.processlist "+
		"WHERE db = DATABASE() AND id <> CONNECTION_ID() AND info REGEXP '"+words+"'") > 0
}

// The rival is a plain pool. It commits before a drawn statement, or only once the handler waits for it. It does so in the
// handler's first run, or in each.
func TestNoDrawnProgramLosesAnUpdate(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createGoods()
		random := rand.New(rand.NewPCG(1, uint64(len(t.Name()))))

		for i := range drawnPrograms() {
			id := 10 * (i + 1)
			c.addGoods(id)
			p := c.drawProgram(random)
			moment := p.readAt + 1 + random.IntN(len(p.statements)-p.readAt-1)
			isBusy := random.IntN(3) == 0
			isSlow := random.IntN(4) == 0

			want := 101
			ended := make(chan struct{})
			var rivals sync.WaitGroup
			err := c.try(c.newConsumer(), c.handler(p, id, func(statement int) {
				if statement != moment || want > 101 && !isBusy {
					return
				}
				tx := c.addTen(id)
				if tx == nil {
					return
				}

				want += 10
				rivals.Go(func() {
					testkit.Until(t, "the handler to wait", func() bool { return !isSlow || isClosed(ended) || c.isBusyWith("goods|offers|totals|save") })
					testkit.Must(t, tx.Commit())
				})
				if !isSlow {
					rivals.Wait()
				}
			}))
			close(ended)
			rivals.Wait()

			if got := testkit.Count(t, c.admin, fmt.Sprint("SELECT n FROM goods WHERE id = ", id)); got != want || err != nil {
				t.Errorf("got %d and %v, want %d\n%s\nrival before statement %d, busy: %t, slow: %t", got, err, want, p, moment, isBusy, isSlow)
			}
		}
	}, allRoutes...)
}

func drawnPrograms() int {
	if testing.Short() {
		return 60
	}
	return testkit.Size(100, 1000)
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func TestWithoutARivalADrawnProgramIsRarelyRepeated(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		const messages, mostRuns = 20, 22
		c.createGoods()
		for i := range messages {
			c.addGoods(10 * (i + 1))
		}
		random := rand.New(rand.NewPCG(2, uint64(len(t.Name()))))

		for range drawnPrograms() / 5 {
			p := c.drawProgram(random)
			consumer := c.newConsumer()
			testkit.Exec(t, c.admin, "UPDATE goods SET n = 100")
			c.handled.Store(0)

			for i := range messages {
				if err := c.try(consumer, c.handler(p, 10*(i+1), func(int) {})); err != nil {
					t.Fatalf("%v\n%s", err, p)
				}
			}
			sum := testkit.Count(t, c.admin, "SELECT sum(n) FROM goods WHERE id % 10 = 0")
			if runs := c.handled.Load(); runs > mostRuns || sum != 101*messages {
				t.Errorf("%d runs and the sum %d for %d messages\n%s", runs, sum, messages, p)
			}
		}
	}, allRoutes...)
}

// Nothing steers the moments here, so a rival can also commit between two statements of a check.
func TestDrawnProgramsKeepTheSumUnderFreeTraffic(t *testing.T) {
	testkit.FullOnly(t)
	eachRoute(t, func(t *testing.T, c *clerk) {
		const workers, messages = 4, 5
		c.createGoods()
		clerks := []*clerk{c, c.rival()}
		random := rand.New(rand.NewPCG(4, uint64(len(t.Name()))))

		for i := range testkit.Size(12, 150) {
			id := 10 * (i + 1)
			c.addGoods(id)
			p := c.drawProgram(random)
			consumer := c.newConsumer()
			testkit.Must(t, clerks[1].box.Register(t.Context(), inbox.Consumer{Name: consumer}))

			var handlers sync.WaitGroup
			for worker := range workers {
				by := clerks[worker%2]
				handlers.Go(func() {
					for done := 0; done < messages; {
						err := by.try(consumer, by.handler(p, id, func(int) {}))
						if !isTransient(err) { // a drawn program can write its rows in an order that deadlocks
							done++
						}
						if err != nil && !isTransient(err) {
							t.Errorf("%v\n%s", err, p)
						}
					}
				})
			}

			want := 100 + workers*messages
			ended := make(chan struct{})
			var rival sync.WaitGroup
			rival.Go(func() {
				for !isClosed(ended) && want < 900 { // the handler takes n modulo 1000
					if _, err := c.admin.Exec(fmt.Sprint("UPDATE goods SET n = n + 1 WHERE id = ", id)); err == nil {
						want++
					}
				}
			})
			handlers.Wait()
			close(ended)
			rival.Wait()

			if got := testkit.Count(t, c.admin, fmt.Sprint("SELECT n FROM goods WHERE id = ", id)); got != want {
				t.Errorf("got %d, want %d\n%s", got, want, p)
			}
		}
	}, mainRoutes...)
}

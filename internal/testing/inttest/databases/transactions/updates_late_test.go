package transactions

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// announcer is a handler that announces a step of an order in its table, and then looks for the steps of other handlers.
type announcer struct {
	table string
	// updates says that its row exists, and that it sets done there. Otherwise it inserts the row.
	updates bool
	looks   []look
	// awaitsWrites and awaitsLooks say whether its first run waits until all handlers have got that far.
	awaitsWrites, awaitsLooks bool
}

// look is a statement that returns 1 if a handler's step is done.
type look struct {
	handler   int
	statement string
	// notes says that the handler then writes to the table in which it has looked.
	notes bool
}

var lookForms = []string{
	"SELECT done FROM TABLE WHERE id = {id} AND step = {step}",
	"SELECT 1 FROM TABLE WHERE id = {id} AND step = {step} AND done = 1",
	"SELECT count(*) FROM TABLE WHERE id = {id} AND step + 0 = {step} AND done = 1",
	"SELECT 1 FROM stock WHERE EXISTS (SELECT 1 FROM TABLE WHERE TABLE.id = {id} AND step = {step} AND done = 1)",
	"SELECT done FROM TABLE_view WHERE id = {id} AND step = {step}",
	"SELECT done FROM stock JOIN TABLE t ON t.id = {id} WHERE step = {step}",
	"SELECT done FROM TABLE WHERE id = {id} AND step = {step} AND clock() >= 0",
}

var stepTables = []string{"paid", "reserved", "packed"}

func drawAnnouncers(random *rand.Rand) []announcer {
	all := make([]announcer, 2+random.IntN(2))
	for i := range all {
		all[i] = announcer{
			table: stepTables[i], updates: random.IntN(3) == 0,
			awaitsWrites: random.IntN(6) > 0, awaitsLooks: random.IntN(6) > 0,
		}
		if random.IntN(3) == 0 {
			all[i].table = stepTables[0]
		}
	}

	for i := range all {
		for distance := range 1 + random.IntN(3)/2 {
			other := (i + 1 + distance) % len(all)
			statement := strings.ReplaceAll(lookForms[random.IntN(len(lookForms))], "TABLE", all[other].table)
			all[i].looks = append(all[i].looks, look{other, statement, random.IntN(4) == 0})
		}
	}
	return all
}

// isPossibleOnAPool reports whether some order of all statements, each committed at once, explains what the handlers saw.
func isPossibleOnAPool(all []announcer, saw [][]int) bool {
	type event struct{ handler, statement int } // statement 0 is the write
	earlier := map[event][]event{}
	for i, a := range all {
		earlier[event{i, 0}] = slices.Clone(earlier[event{i, 0}])
		for n, l := range a.looks {
			read, write := event{i, n + 1}, event{l.handler, 0}
			earlier[read] = append(earlier[read], event{i, n})
			if saw[i][n] == 1 {
				earlier[read] = append(earlier[read], write)
			} else {
				earlier[write] = append(earlier[write], read)
			}
		}
	}

	isLeft := func(e event) bool {
		_, left := earlier[e]
		return left
	}
	for left := 0; left != len(earlier); {
		left = len(earlier)
		maps.DeleteFunc(earlier, func(_ event, before []event) bool { return !slices.ContainsFunc(before, isLeft) })
	}
	return len(earlier) == 0
}

func TestThePoolsOracleRefusesOnlyRingsOfMisses(t *testing.T) {
	ring := []announcer{{looks: []look{{handler: 1}}}, {looks: []look{{handler: 2}}}, {looks: []look{{handler: 0}}}}
	for bits := range 8 {
		saw := [][]int{{bits & 1}, {bits >> 1 & 1}, {bits >> 2}}
		if got := isPossibleOnAPool(ring, saw); got != (bits != 0) {
			t.Errorf("%v is possible: %t", saw, got)
		}
	}
}

func (c *clerk) createSteps() {
	for _, table := range stepTables {
		testkit.Exec(c.t, c.admin, "CREATE TABLE "+table+" (id int, step int, done int, PRIMARY KEY (id, step))",
			"CREATE VIEW "+table+"_view AS SELECT id, step, done FROM "+table)
	}
	clock := "CREATE FUNCTION clock() RETURNS int AS 'SELECT 1' LANGUAGE sql"
	if c.store == mariaDB {
		clock = "CREATE FUNCTION clock() RETURNS int DETERMINISTIC RETURN 1"
	}
	testkit.Exec(c.t, c.admin, clock)
}

// announce runs the handlers of an order at once, and returns what each look of their committed runs saw.
func (c *clerk) announce(clerks []*clerk, all []announcer, id int) (saw [][]int) {
	var writes, looks, handlers sync.WaitGroup
	writes.Add(len(all))
	looks.Add(len(all))
	saw = make([][]int, len(all))

	for i, a := range all {
		write := fmt.Sprintf("INSERT INTO %s VALUES (%d, %d, 1)", a.table, id, i)
		if a.updates {
			testkit.Exec(c.t, c.admin, fmt.Sprintf("INSERT INTO %s VALUES (%d, %d, 0)", a.table, id, i))
			write = fmt.Sprintf("UPDATE %s SET done = 1 WHERE id = %d AND step = %d", a.table, id, i)
		}

		by := clerks[i%len(clerks)]
		consumer := by.newConsumer()
		written := sync.OnceFunc(writes.Done)
		looked := sync.OnceFunc(looks.Done)
		isFirstRun := true
		handler := func(ctx context.Context) error {
			defer func() {
				isFirstRun = false
				looked()
			}()

			err := by.exec(ctx, write)
			if written(); a.awaitsWrites {
				writes.Wait()
			}

			saw[i] = make([]int, len(a.looks))
			for n := 0; n < len(a.looks) && err == nil; n++ {
				l := a.looks[n]
				query, args := fill(l.statement, id%2 == 0, map[string]int{"id": id, "step": l.handler})
				saw[i][n], err = by.number(ctx, query, args...)
				if err == nil && l.notes {
					err = by.exec(ctx, "INSERT INTO "+all[l.handler].table+" VALUES (?, ?, 0)", -id, 10*i+n)
				}
			}

			if looked(); a.awaitsLooks && isFirstRun && err == nil {
				looks.Wait()
			}
			return err
		}
		handlers.Go(func() {
			if err := by.try(consumer, handler); err != nil {
				c.t.Errorf("handler %d: %v\n%+v", i, err, all)
			}
		})
	}
	handlers.Wait()
	return saw
}

func TestDrawnHandlersThatWriteAndThenReadSeeWhatAPoolCouldShow(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createSteps()
		clerks := []*clerk{c, c.rival()}
		random := rand.New(rand.NewPCG(3, uint64(len(t.Name()))))

		for id := range drawnPrograms() / 3 {
			all := drawAnnouncers(random)
			if saw := c.announce(clerks, all, id+1); !isPossibleOnAPool(all, saw) {
				t.Errorf("no pool shows %v to %+v", saw, all)
			}
		}
	}, allRoutes...)
}

// Each handler inserts its step, and then marks the step of the other, if that exists.
func TestAnUpdateThatFindsNoRowCountsAsARead(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		c.createSteps()
		var halfway, handlers sync.WaitGroup
		halfway.Add(2)
		for own, other := range map[string]string{"paid": "reserved", "reserved": "paid"} {
			meet := sync.OnceFunc(func() {
				halfway.Done()
				halfway.Wait()
			})
			handlers.Go(func() {
				err := c.try("shop", func(ctx context.Context) error {
					defer meet()
					return c.script("INSERT INTO "+own+" VALUES (1, 0, 0)", "UPDATE "+other+" SET done = 1 WHERE id = 1")(ctx)
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		handlers.Wait()

		c.want("SELECT paid.done + reserved.done FROM paid, reserved", 1)
	}, pqPool, nativeTx) // InnoDB's UPDATE waits for the other's row
}

// The handlers run freely on two instances, and keep what they learn.
func TestEachOrderShipsWhoseTwoStepsArriveAtOnce(t *testing.T) {
	eachRoute(t, func(t *testing.T, c *clerk) {
		const orders, workers = 40, 4
		c.createSteps()

		var handlers sync.WaitGroup
		for by, tables := range map[*clerk][2]string{c: {"paid", "reserved"}, c.rival(): {"reserved", "paid"}} {
			for worker := range workers {
				handlers.Go(func() {
					for id := worker; id < orders; id += workers {
						err := by.try("shop", func(ctx context.Context) error {
							if err := by.exec(ctx, "INSERT INTO "+tables[0]+" VALUES (?, 0, 1)", id); err != nil {
								return err
							}
							found, err := by.number(ctx, "SELECT count(*) FROM "+tables[1]+" WHERE id = ?", id)
							if found == 0 {
								return err
							}
							return by.exec(ctx, "INSERT INTO packed VALUES (?, 0, 1)", id)
						})
						if err != nil {
							t.Error(err)
						}
					}
				})
			}
		}
		handlers.Wait()

		c.want("SELECT count(*) FROM packed", orders)
	}, mainRoutes...)
}

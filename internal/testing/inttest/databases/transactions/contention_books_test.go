package transactions

import (
	"context"
	"database/sql"
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// compare sends orders to each repository, on many rows, on few and on one.
func (w *world) compare(send func(r repository, o order, i int), wait func()) {
	count, random := testkit.Size(40, 400), rand.New(rand.NewPCG(1, 2))
	for _, r := range rightInOneLoop {
		for _, rows := range []int{5000, 20, 1} {
			o, orders := w.create(r, rows, max(1, count/rows/2)), map[int]int{}
			runs := w.runs.Load()
			for i := range count {
				o.Row = random.IntN(rows)
				orders[o.Row]++
				send(r, o, i)
			}
			wait()
			w.settle()

			w.t.Logf("%s: %.2f runs a message", o.Table, float64(w.runs.Load()-runs)/float64(count))
			if n := w.differences(r, o, orders); n > 0 {
				w.t.Errorf("%s: %d rows differ from the loop's", o.Table, n)
			}
		}
	}
}

func TestTheSettingsOfTheREADMEGiveTheResultOfOneLoop(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		in := w.open(1, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		w.compare(func(r repository, o order, _ int) { w.publish(queue, r, o) }, func() {})

		if w.runs.Load() != w.sent.Load() {
			t.Errorf("%d runs for %d orders, log:\n%s", w.runs.Load(), w.sent.Load(), in.log)
		}
	}, libPQ, mariaDB)
}

func TestDefaultSettingsKeepTheBooksOnTwoInstancesTwoQueuesAnEndpointAndAJob(t *testing.T) {
	each(t, func(t *testing.T, w *world) {
		const returns = "returns"
		open := func() *instance {
			return w.open(0, sql.LevelDefault).handle(queue, rightInOneLoop...).handle(returns, rightInOneLoop...)
		}
		first := open().serve(rightInOneLoop...).start()
		second := open().start()

		var callers sync.WaitGroup
		clients := make(chan struct{}, 2)
		call := func(fn func()) {
			callers.Go(func() {
				clients <- struct{}{}
				fn()
				<-clients
			})
		}
		w.compare(func(r repository, o order, i int) {
			switch i % 8 {
			case 0:
				call(func() { first.post(r, o) })
			case 1:
				key, _ := w.encode(o)
				call(func() {
					_, err := second.Once(t.Context(), "job", key, func(ctx context.Context) error { return r.apply(ctx, second, o) })
					if err != nil {
						t.Errorf("Once: %v", err)
					}
				})
			case 2, 3, 4:
				w.publish(returns, r, o)
			default:
				w.publish(queue, r, o)
			}
		}, callers.Wait)
	}, libPQ, mariaDB)
}

// Each new instance begins beside its predecessor, which is stopped while it has orders to handle.
func TestDefaultSettingsKeepTheBooksThroughRollingDeploys(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		const deploys, perStep = 3, 5

		tables := make([]order, len(rightInOneLoop))
		for i, r := range rightInOneLoop {
			tables[i] = w.create(r, 1, deploys*perStep)
		}
		publish := func() {
			for i, r := range rightInOneLoop {
				for range perStep {
					w.publish(queue, r, tables[i])
				}
			}
		}

		running := w.open(0, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
		for range deploys {
			next := w.open(0, sql.LevelDefault).handle(queue, rightInOneLoop...).start()
			publish()
			w.settle()
			publish()
			running.stop()
			running = next
		}
		w.settle()

		for i, r := range rightInOneLoop {
			if w.differences(r, tables[i], map[int]int{0: 2 * deploys * perStep}) > 0 {
				t.Errorf("%s: the row differs from the loop's", r.name)
			}
		}
	}, pgxNative, mariaDB)
}

// Each of the repositories has the same result in all serial orders.
func TestSerializableGivesASerialResultOnTwoInstancesAndAnEndpoint(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(_ *testing.T, w *world) {
		w.rivals = true
		first := w.open(16, sql.LevelSerializable).handle(queue, rightInOneLoop...).serve(rightInOneLoop...).start()
		w.open(16, sql.LevelSerializable).handle(queue, rightInOneLoop...).start()

		var requests sync.WaitGroup
		clients := make(chan struct{}, 4)
		w.compare(func(r repository, o order, i int) {
			if i%4 != 0 {
				w.publish(queue, r, o)
				return
			}
			requests.Go(func() {
				clients <- struct{}{}
				first.post(r, o)
				<-clients
			})
		}, requests.Wait)
	}, libPQ, mariaDB)
}

// heat sends orders for one row, and returns the runs that each has needed.
func (w *world) heat(r repository) float64 {
	const count = 500

	o := w.create(r, 1, count)
	for range count {
		w.publish(queue, r, o)
	}
	w.settle()
	if w.differences(r, o, map[int]int{0: count}) > 0 {
		w.t.Error("the row differs from the loop's")
	}

	runs := float64(w.runs.Load()) / count
	w.t.Logf("%.2f runs a message", runs)
	return runs
}

func TestConflictsOnAHotRowCostFewRuns(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		w.open(32, sql.LevelSerializable).handle(queue, writeBack).start()
		if runs := w.heat(writeBack); runs > 1.4 {
			t.Errorf("a message needs %.2f runs, want at most 1.4", runs)
		}
	}, libPQ, pgxNative, mariaDB)
}

func TestAConflictIsRepeatedWhateverTheHandlerMakesOfIt(t *testing.T) {
	testkit.FullOnly(t)
	disguises := []func(error) error{
		inbox.Permanent,
		func(err error) error { return inbox.RetryAfter(err, time.Hour) },
		func(err error) error { return errors.New(err.Error()) },
	}
	r := writeBack
	r.apply = func(ctx context.Context, in *instance, o order) error {
		if err := writeBack.apply(ctx, in, o); err != nil {
			return disguises[int(o.ID)%len(disguises)](err)
		}
		return nil
	}

	each(t, func(t *testing.T, w *world) {
		w.open(32, sql.LevelSerializable).handle(queue, r).start()
		if runs := w.heat(r); runs == 1 {
			t.Error("no run has conflicted")
		}
	}, libPQ, pgxNative, mariaDB)
}

// At SERIALIZABLE, the plain read takes a shared lock, so any two runs deadlock.
func TestARaisedLevelIsCheapAndNotSilent(t *testing.T) {
	testkit.FullOnly(t)
	locked := readThen(selectRow+" FOR UPDATE", saveOneLess)
	r := repository{"read_then_lock", true, true, func(ctx context.Context, in *instance, o order) error {
		if _, err := in.number(ctx, "SELECT n FROM "+o.Table+" WHERE k = ?", o.Row); err != nil {
			return err
		}
		return locked(ctx, in, o)
	}, oneLessEach}

	each(t, func(t *testing.T, w *world) {
		in := w.open(32, sql.LevelDefault).handle(queue, r).start()
		if runs := w.heat(r); runs > 1.5 {
			t.Errorf("a message needs %.2f runs, want at most 1.5", runs)
		}
		in.log.Line(t, "level=WARN", "raised to Serializable", "Isolation: sql.LevelReadCommitted")
	}, mariaDB)
}

// The messages of a failed batch run alone, and used to do so side by side.
func TestConcurrencyOneAlsoHoldsForTheMessagesOfAFailedBatch(t *testing.T) {
	testkit.FullOnly(t)
	each(t, func(t *testing.T, w *world) {
		const count = 40

		in, o := w.open(1, sql.LevelDefault), w.create(writeBack, 1, count)
		service.HandleBatch(in.App, service.Topic[order]{Name: queue}, func(ctx context.Context, orders []order) error {
			if len(orders) > 1 {
				return inbox.Permanent(errors.New("one at a time"))
			}
			return writeBack.apply(ctx, in, orders[0])
		}, service.Options{Key: "json:/id"})
		in.start()

		for range count {
			w.publish(queue, writeBack, o)
		}
		if w.settle(); w.differences(writeBack, o, map[int]int{0: count}) > 0 {
			t.Error("updates were lost")
		}
	}, libPQ)
}

package returns

import (
	"context"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestSevenRestartsUnderADeliveryLimitOfThreeLoseNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	inSetups(t, func(w *worker) {
		n := testkit.Size(40, 200)
		w.limitDeliveries(3)
		w.send(orders, n)
		w.slow.Store(true)

		for restart := range 7 {
			if restart%3 == 2 {
				w.start(w.run).stop() // its first deliveries may still be on their way
			} else {
				w.startBusy().stop()
			}
		}

		w.finish(n)
		w.wantPromisedOrder()
	}, "own/lanes", "theirs/loop", "theirs/concurrent", "sekaliamqp/lanes")
}

func TestADeployOfFourInstancesUnderADeliveryLimitOfThreeLosesNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	inSetups(t, func(w *worker) {
		n := testkit.Size(60, 200)
		w.limitDeliveries(3)
		w.send(orders, n)
		w.slow.Store(true)

		running := []instance{w.startBusy(), w.start(w.run), w.start(w.run), w.start(w.run)}
		for range 7 {
			running = append(running[1:], replace(w, running[0]))
		}
		for _, i := range running {
			i.stop()
		}

		w.finish(n)
		w.wantLanesInOrder()
	}, "theirs/loop")
}

// replace starts an instance, and then stops the old one. It returns when the queue has a consumer.
func replace(w *worker, old instance) instance {
	next := w.start(w.run)
	old.stop()
	testkit.Until(w, "the queue has a consumer", func() bool { return w.queue(orders).Consumers > 0 })

	return next
}

func TestThreeGracefulRestartsKeepTheOrder(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	inSetups(t, func(w *worker) {
		n := testkit.Size(30, 200)
		w.send(orders, n)
		w.slow.Store(true)
		for range 3 {
			w.startBusy().stop()
		}

		w.finish(n)
		w.wantPromisedOrder()
	}, "own/loop", "theirs/loop of lanes", "sekaliamqp/loop")
}

// Each successor stands by before its predecessor stops, and so it sees the stored messages before it gets the queue.
func TestHandoversOfASingleActiveConsumerKeepTheOrder(t *testing.T) {
	t.Parallel()
	const n = 50
	s := newShopAt(t, testkit.NewVirtualHost(t), amqp.Table{"x-single-active-consumer": true})
	w := newWorker(s, setup{concurrency: 1})
	w.send(orders, n)
	w.slow.Store(true)

	active := w.startBusy()
	for range 3 {
		before := w.entered.Load()
		next := w.start(w.run)
		active.stop()
		testkit.Until(t, "a handler runs", func() bool { return w.entered.Load() > before })
		active = next
	}

	w.slow.Store(false)
	w.start(w.run)
	active.stop()
	w.wantAll(orders, n)
	w.wantOrder()
}

func TestATakeoverFromALargerPrefetchKeepsTheOrder(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	inSetups(t, func(w *worker) {
		n, prefetch := testkit.Size(150, 300), testkit.Size(140, 250)
		if w.lane == "" {
			n, prefetch = testkit.Size(40, n), testkit.Size(30, prefetch)
		}
		w.send(orders, n)
		w.returnAll(orders, prefetch, 1)
		w.slow.Store(true)
		w.startBusy().stop()

		w.finish(n)
		w.wantPromisedOrder()
	}, "theirs/whole queue", "theirs/loop")
}

// A redelivery is what gets a mark in the ledger of crashes, and runs alone if it finds the mark of a dead process.
func TestAStoredMessageStaysASuspectOfCrashes(t *testing.T) {
	t.Parallel()
	inSetups(t, func(w *worker) {
		const n = 12
		w.send(orders, n)
		w.returnAll(orders, n, 2)

		w.before = func(ctx context.Context, number int) {
			if d, _ := broker.DeliveryOf(ctx); !d.Redelivered {
				w.Errorf("message %d runs as a first delivery", number)
			}
		}
		w.slow.Store(true)
		i := w.startBusy()
		testkit.Until(w, "all messages are stored, and one has a mark", func() bool {
			return testkit.Count(w, w.books, "SELECT count(*) FROM sekali_queued") == n &&
				testkit.Count(w, w.books, "SELECT count(*) FROM sekali_crashes") > 0
		})
		i.stop()

		w.finish(n)
	}, "own/loop", "theirs/lanes")
}

func TestRestartsWhileTheTableTakesNoRowsReturnNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	inSetups(t, func(w *worker) {
		w.limitDeliveries(3)
		w.restartOnAFullDisk(testkit.Size(20, 101), testkit.Size(5, 25), func() (free func()) {
			w.exec(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE disk_full; END $$`)
			w.exec("CREATE TRIGGER refuse BEFORE INSERT ON sekali_queued FOR EACH ROW EXECUTE FUNCTION refuse()")
			return func() { w.exec("DROP FUNCTION refuse CASCADE") }
		})
	}, "own/loop", "theirs/concurrent", "theirs/lanes", "sekaliamqp/lanes")
}

// restartOnAFullDisk fills the disk under a running instance, some of whose n messages then fail.
func (w *worker) restartOnAFullDisk(n, restarts int, fill func() (free func())) {
	const diskFull, suspended = "53100", "not consuming"

	first := w.start(w.run)
	free := fill()
	w.failing.Store(true)
	w.send(orders, n)
	testkit.Until(w, "the instance meets the full disk", func() bool { return w.log.Count(diskFull) > 0 })
	first.stop()

	for range restarts {
		before := w.log.Count(suspended)
		i := w.tryStart(w.run)
		testkit.Until(w, "the instance waits for the table", func() bool { return i.err != nil || w.log.Count(suspended) > before })
		testkit.Until(w, "the instance is not ready", func() bool { return i.err != nil || i.ready() != nil })
		i.stop()
	}
	w.wantReturns(0)

	// This instance resumes by itself.
	w.tryStart(w.run)
	w.failing.Store(false)
	free()
	w.finish(n)
	w.wantLanesInOrder()
}

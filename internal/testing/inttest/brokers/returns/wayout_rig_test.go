package returns

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

const byLane = "header:lane"

// laneOf gives each of five lanes two numbers in a row. So neither running lane by lane, nor in turns, keeps the queue's order.
func laneOf(n int) int { return (n + 1) / 2 % 5 }

// setup is how a service reads the queue.
type setup struct {
	ownQueue    bool // the service declares it
	lane        string
	concurrency int
	watermill   bool // through package sekaliamqp
}

// setups has our own queue and another team's, each with and without lanes.
var setups = map[string]setup{
	"own/loop":             {ownQueue: true, concurrency: 1},
	"own/concurrent":       {ownQueue: true, concurrency: 4},
	"own/lanes":            {ownQueue: true, concurrency: 4, lane: byLane},
	"theirs/loop":          {concurrency: 1},
	"theirs/concurrent":    {concurrency: 4},
	"theirs/lanes":         {concurrency: 4, lane: byLane},
	"theirs/loop of lanes": {concurrency: 1, lane: byLane},
	"theirs/whole queue":   {concurrency: 1, lane: service.WholeQueue},
	"sekaliamqp/loop":      {concurrency: 1, watermill: true},
	"sekaliamqp/lanes":     {concurrency: 4, lane: byLane, watermill: true},
}

// inSetups runs a test in all setups under the tag long, and otherwise in the quick ones.
func inSetups(t *testing.T, test func(w *worker), quick ...string) {
	for name, c := range setups {
		if testkit.Size(!slices.Contains(quick, name), false) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newWorker(newShop(t), c))
		})
	}
}

// worker is a service whose handler the test controls.
type worker struct {
	*shop
	setup

	slow    atomic.Bool  // each handler finishes only when its instance stops
	failing atomic.Bool  // the handlers of lane 1 fail
	entered atomic.Int64 // runs

	before func(ctx context.Context, n int) // begins each run, unless it is nil
}

// newWorker runs the service once, which creates its tables and its own queue.
func newWorker(s *shop, c setup) *worker {
	w := &worker{shop: s, setup: c}
	if c.ownQueue {
		s.replaceQueue(nil)
		_, err := s.raw.QueueDelete(deadLetters, false, false, false)
		s.must(err)
	}
	s.start(w.run).stop()

	return w
}

func (w *worker) handle(ctx context.Context, n int) error {
	w.entered.Add(1)
	if w.before != nil {
		w.before(ctx, n)
	}
	if w.failing.Load() && laneOf(n) == 1 {
		return errors.New("the warehouse does not answer")
	}
	if w.slow.Load() {
		d, _ := broker.DeliveryOf(ctx)
		<-d.Stopping.Done()
	}

	return book(ctx, n)
}

// run is a program.
func (w *worker) run(ctx context.Context, s *shop, db *sql.DB, started func(func() error)) error {
	options := service.Options{Lane: w.lane}
	config := service.Config{
		Name: "shop", Concurrency: w.setup.concurrency, Migrate: true, Keep: 30 * service.Day, Logger: s.log.Logger(),
	}
	config.Router.Prefetch = 20
	config.Router.Stack.InPlace = time.Millisecond
	config.Router.Stack.Delays = slices.Repeat([]time.Duration{time.Hour}, 5)

	url := s.tap.URL
	if w.watermill {
		url = service.Watermill
		config.Lane = service.NoLane
		config.Handlers = map[string]service.HandlerConfig{orders: {Options: options}}
	} else {
		config.NoDeclare = !w.ownQueue
	}
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), url, config)
	if err != nil {
		return err
	}
	defer app.Close()

	if w.watermill {
		err = w.addWatermillHandler(app)
	} else {
		service.Handle(app, service.Topic[int]{Name: orders}, w.handle, options)
	}
	if err == nil {
		err = app.Start(ctx)
	}
	if err != nil {
		return err
	}
	started(app.Ready)
	<-ctx.Done()

	return app.Stop(context.Background())
}

// addWatermillHandler leaves the subscriber to the service, which closes it.
func (w *worker) addWatermillHandler(app *service.App) error {
	config := wmamqp.NewDurableQueueConfig(w.tap.URL)
	config.Queue.Arguments = w.arguments
	config.Marshaler = rabbit.DefaultMarshaler{}
	subscriber, err := sekaliamqp.NewSubscriber(config, watermill.NewSlogLogger(w.log.Logger()))
	if err != nil {
		return err
	}
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}

	router.AddConsumerHandler(orders, orders, subscriber, func(msg *message.Message) error {
		n, err := strconv.Atoi(string(msg.Payload))
		if err != nil {
			return err
		}
		return w.handle(msg.Context(), n)
	})

	return nil
}

// startBusy returns when a handler of the new instance runs.
func (w *worker) startBusy() instance {
	before := w.entered.Load()
	i := w.start(w.run)
	testkit.Until(w, "a handler runs", func() bool { return w.entered.Load() > before })

	return i
}

// limitDeliveries sets a policy, which no client can see.
func (w *worker) limitDeliveries(limit int) {
	testkit.SetPolicy(w, w.broker, "^"+orders+"$", fmt.Sprintf(`{"delivery-limit":%d}`, limit))
}

// finish lets the handlers work, and checks that each of n messages takes effect once.
func (w *worker) finish(n int) {
	w.Helper()
	w.slow.Store(false)
	w.failing.Store(false)
	w.exec("UPDATE sekali_queued SET due_at = now() WHERE due_at > now() AND holder = ''")
	w.start(w.run)
	w.wantAll(orders, n)
}

// wantLanesInOrder checks nothing for a setup without lanes.
func (w *worker) wantLanesInOrder() {
	w.Helper()
	if w.lane == service.WholeQueue {
		w.wantOrder()
	}
	if w.lane != byLane {
		return
	}

	lanes := make(map[int][]int64)
	for _, n := range w.effects() {
		lane := laneOf(int(n))
		lanes[lane] = append(lanes[lane], n)
	}
	for lane, got := range lanes {
		if !slices.IsSorted(got) {
			w.Errorf("lane %d ran as %v", lane, got)
		}
	}
}

// wantPromisedOrder is for one instance without failures, in which a loop keeps the order of its queue, too.
func (w *worker) wantPromisedOrder() {
	w.Helper()
	if w.setup.concurrency == 1 {
		w.wantOrder()
	} else {
		w.wantLanesInOrder()
	}
}

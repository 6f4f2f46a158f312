package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net"
	"os"
	"runtime"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() { commands["bench-variant"] = command{"", serveTurns} }

// variantConfig is the first input of a variant's process. Each later input is the number of messages of a turn, and
// 0 asks for the final report.
type variantConfig struct {
	System   string
	Backlog  int
	WarmUp   int
	Trip     time.Duration
	Profiles profiles
}

// endpoints are a variant's first output, once it is warm.
type endpoints struct{ Database, Broker string }

// clientUsage is a variant's answer to a turn.
type clientUsage struct {
	Elapsed, Processor                  time.Duration
	RoundTrips, Goroutines, Allocations uint64
}

// variant is one system in a process of its own, with its own database and queue. Its whole backlog is published first.
type variant struct {
	t        *tool
	system   system
	backlog  int
	taken    int // messages of the backlog that a killed process has committed
	work     work
	database *database
	rabbit   *amqp.Connection // nil on other brokers
	broker   string           // its URL without a link
	far      link             // to the broker, with system.far
	port     int              // at which the consumer reaches the database
}

func serveTurns(ctx context.Context, t *tool) {
	runtime.MemProfileRate = 0 // until the warm-up is over
	t.parse()
	in := json.NewDecoder(os.Stdin)
	out := json.NewEncoder(os.Stdout)
	var config variantConfig
	t.must(in.Decode(&config))

	v := newVariant(ctx, t, config)
	if v.system.killed {
		v.killConsumer(ctx)
	}
	running, stop := v.start(ctx)
	v.turn(running, config.WarmUp)
	stopProfiles := config.Profiles.start(t)
	t.must(out.Encode(endpoints{v.database.url, v.broker}))

	for {
		var messages int
		t.must(in.Decode(&messages))
		if messages == 0 {
			break
		}
		t.must(out.Encode(v.turn(running, messages)))
	}

	stopProfiles()
	t.add("live heap", liveHeap(), "MB")
	if v.system.far {
		t.add("latency to the database", v.database.far.added(t), "µs")
		t.add("latency to the broker", v.far.added(t), "µs")
	} else if config.Trip > 0 {
		t.add("link"+addedLatency, v.database.far.added(t), "µs")
	}

	v.turn(running, v.backlog-v.taken-v.work.gate.read().allowed)
	t.must(stop())
	v.checkEffects()
	if v.system.events {
		v.checkEvents(ctx)
	}
}

func newVariant(ctx context.Context, t *tool, config variantConfig) *variant {
	s := systemNamed(config.System)
	if s.mySQL {
		useMySQL(t)
	}
	d := newDatabase(ctx, t, s.store == onMariaDB, config.Trip)
	d.createEffects(ctx, t, cmp.Or(s.rows, config.Backlog))

	v := &variant{t: t, system: s, backlog: config.Backlog, database: d}
	v.work = s.newWork(cmp.Or(d.far.url, d.url))
	server, err := net.ResolveTCPAddr("tcp", hostPort(v.work.Database))
	t.must(err)
	v.port = server.Port

	v.publishBacklog(ctx)
	v.broker = v.work.Broker
	if s.far {
		v.far = newLink(t, v.broker, config.Trip/2, 0)
		v.work.Broker = v.far.url
	}
	runtime.GC() // or the backlog's garbage would postpone the consumer's collections

	return v
}

// newWork returns the system's work, still without a broker.
func (s system) newWork(database string) work {
	return work{
		Database: database, Queue: "bench", gate: newGate(),
		store: stores[s.store], fails: s.fails, oneLoop: s.oneLoop, workers: s.workers, rows: s.rows, runs: new(atomic.Int64),
	}
}

func systemNamed(name string) system {
	return systems[slices.IndexFunc(systems, func(s system) bool { return s.name == name })]
}

func (v *variant) publishBacklog(ctx context.Context) {
	if other := v.system.broker; other != nil {
		v.work.Broker = other.url(v.t)
		v.work.Queue = testkit.Name(v.t)
		if other.queue != nil {
			v.work.Queue = other.queue(v.t)
		}
		v.t.must(other.fill(ctx, v.work, v.backlog))

		return
	}

	v.work.Broker = testkit.NewVirtualHost(v.t)
	conn, err := amqp.Dial(v.work.Broker)
	v.t.must(err)
	v.t.Cleanup(func() { _ = conn.Close() })
	v.rabbit = conn
	v.t.must(publish(ctx, conn, v.work.Queue, orders(v.backlog, v.system.apart, v.system.lanes)...))
}

// start runs the consumer. The context ends when the consumer does.
func (v *variant) start(ctx context.Context) (running context.Context, stop func() error) {
	running, cancel := context.WithCancelCause(ctx)
	ended := make(chan error, 1)
	go func() {
		err := v.system.run(running, v.work)
		cancel(err)
		ended <- err
	}()

	stop = sync.OnceValue(func() error {
		cancel(nil)
		v.work.gate.allow(math.MaxInt32)

		return <-ended
	})
	v.t.Cleanup(func() { _ = stop() })

	return running, stop
}

// turn lets so many messages through the gate, and waits until the consumer is at rest again.
func (v *variant) turn(ctx context.Context, messages int) clientUsage {
	packets := readTraffic(v.port)
	goroutines := goroutinesStarted()
	allocations := mallocs()
	used := processTime(os.Getpid())
	began := time.Now()

	v.work.gate.allow(messages)
	if !wait(ctx, 5*time.Minute, v.atRest) {
		cause := cmp.Or(context.Cause(ctx), context.DeadlineExceeded)
		v.t.must(fmt.Errorf("%s stopped after %d messages: %w", v.system.name, v.work.gate.read().arrived, cause))
	}

	return clientUsage{
		Elapsed:     v.work.gate.read().active.Sub(began),
		Processor:   processTime(os.Getpid()) - used,
		Allocations: mallocs() - allocations,
		Goroutines:  goroutinesStarted() - goroutines,
		RoundTrips:  readTraffic(v.port).roundTripsSince(packets),
	}
}

// atRest reports whether the work of a turn is over, including its events and its delayed acks.
func (v *variant) atRest() bool {
	s := v.work.gate.read()
	waiting := s.arrived - s.passed
	consuming := s.passed < s.allowed || waiting == 0 && s.arrived < v.backlog-v.taken
	relaying := v.system.events && s.relayed < s.arrived

	quiet := 30 * time.Millisecond // package rabbit holds an ack back for up to 25 ms
	if waiting < v.work.concurrency() {
		quiet = 100 * time.Millisecond // another transaction may still be running
	}

	return !consuming && !relaying && time.Since(s.active) > quiet
}

func (v *variant) checkEffects() {
	if v.system.rows == 0 {
		count(v.t, v.database.db, v.backlog, v.system.fails.wanted)
		return
	}

	v.t.add("runs", float64(v.work.runs.Load())/float64(v.backlog), "a message")
	v.t.checkBooks("books", v.backlog, v.system.rows, read(v.t, v.database.db, "SELECT id, n FROM effects"))
}

// checkEvents wants one event for each message in the broker, and none left in an outbox.
func (v *variant) checkEvents(ctx context.Context) {
	const countLeft = "SELECT (SELECT count(*) FROM sekali_outbox) + (SELECT count(*) FROM by_hand_outbox)"
	var left int
	v.t.must(v.database.db.QueryRowContext(ctx, countLeft).Scan(&left))

	ch, err := v.rabbit.Channel()
	v.t.must(err)
	sent, err := ch.QueuePurge(returned(v.work.Queue), false)
	v.t.must(err)

	if sent != v.backlog || left > 0 {
		v.t.faultf("%d messages left %d events in the broker, and %d in the outbox", v.backlog, sent, left)
	}
}

func goroutinesStarted() uint64 {
	sample := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
	metrics.Read(sample)

	return sample[0].Value.Uint64()
}

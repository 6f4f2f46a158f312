package main

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func init() {
	commands["bench"] = command{"measure a service beside the consumers that people write by hand", bench}
}

// workers is how many messages a system handles at once, unless it has one loop. It is the default of a service.
const workers = 32

// work is one measurement, as a system sees it.
type work struct {
	*meter

	Broker, Database, Queue string

	store   store
	fails   failing
	oneLoop bool          // see system
	rows    int           // see system
	runs    *atomic.Int64 // of a write-back handler
}

// concurrency is how many messages the system handles at once.
func (w work) concurrency() int {
	if w.oneLoop {
		return 1
	}
	return workers
}

// The places of the database: on this machine, and behind a link that adds latency.
const (
	near = "near"
	far  = "far"
)

// trial is a system at a place.
type trial struct {
	system

	place string
}

func (c trial) label(system string) string { return c.place + ": " + system }

// scenario is a measurement without a peer, which makes its own rounds.
type scenario struct {
	name string
	run  func(ctx context.Context, t *tool, rounds, messages int)
}

var scenarios []scenario

func bench(ctx context.Context, t *tool) {
	rounds := t.flags.Int("rounds", 5, "rounds; medians count")
	messages := t.flags.Int("messages", 10_000, "messages of each measurement; batches get four times as many, and slow systems a fifth")
	trip := t.flags.Duration("trip", 500*time.Microsecond, "latency added to each round trip to the database; 0: measure only locally")
	tolerance := t.flags.Float64("tolerance", 0.2, "share of -trip by which the measured latency may differ")
	only := t.flags.String("only", "", "regular expression for the names of systems to run; their peers run, too")
	against := t.flags.String("against", "", "compare each system with itself at this `commit`, in place of its peer")
	cpuProfile := t.flags.String("cpuprofile", "", "file for a CPU profile of the whole run")
	t.parse()
	profile(t, *cpuProfile)
	names, err := regexp.Compile(*only)
	t.must(err)

	places := []string{near}
	if *trip > 0 {
		places = append(places, far)
	}
	all := trials(names, places)
	if *against != "" {
		all = slices.DeleteFunc(all, func(c trial) bool {
			return c.byHand() || !names.MatchString(c.name) || lacks(ctx, *against, c.transport())
		})
	}
	chosen := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool {
		return *against != "" || !names.MatchString(s.name)
	})
	if len(all)+len(chosen) == 0 {
		t.Fatalf("no system matches %q: see tools/bench/rows.go", *only)
	}

	r := newRig(t, *trip)
	builds := []func(trial){func(c trial) { r.run(ctx, t, c, *messages) }}
	var other baseline
	if *against != "" {
		other = startBaseline(ctx, t, *against, *trip)
		builds = append(builds, func(c trial) { other.run(t, c, *messages) })
	}

	for round := range *rounds {
		for _, c := range shuffled(all) {
			fmt.Fprintf(os.Stderr, "round %d of %d: %s\n", round+1, *rounds, c.label(c.name))
			for _, measure := range builds {
				measure(c)
			}
		}
		slices.Reverse(builds) // neither build always goes first
	}

	for _, s := range chosen {
		s.run(ctx, t, *rounds, *messages)
	}

	if *against != "" {
		other.compare(t, all)
	} else {
		t.leadWithRatios(all)
	}
	t.checkLatency(*trip, *tolerance)
}

// trials returns the systems with these names, and their peers.
func trials(names *regexp.Regexp, places []string) (all []trial) {
	for _, place := range places {
		for _, s := range systems {
			isPeer := func(other system) bool {
				return slices.Contains(other.peers(), s.name) && names.MatchString(other.name)
			}
			if names.MatchString(s.name) || slices.ContainsFunc(systems, isPeer) {
				all = append(all, trial{s, place})
			}
		}
	}
	return all
}

// shuffled is another order for each round. Those on one store and place stay together, so that a system and its peer meet the
// same machine.
func shuffled(all []trial) []trial {
	all = slices.Clone(all)
	rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })

	first := slices.Clone(all)
	group := func(c trial) int {
		return slices.IndexFunc(first, func(o trial) bool {
			return o.place == c.place && o.store == c.store && o.transport() == c.transport() &&
				o.fast == c.fast && o.slow == c.slow && o.rows == c.rows
		})
	}
	slices.SortStableFunc(all, func(a, b trial) int { return group(a) - group(b) })
	return all
}

// leadWithRatios divides each rate by that of its peer in the same round.
func (r *report) leadWithRatios(all []trial) {
	var sorted report
	for _, c := range all {
		for _, name := range c.peers() {
			if own, peer := r.figure(c.label(c.name)), r.figure(c.label(name)); peer != nil {
				for round, rate := range own.Rounds {
					sorted.add("ratio, "+own.Name+" to "+name, rate/peer.Rounds[round], "")
				}
			}
		}
	}

	slices.SortFunc(r.Figures, func(a, b *figure) int { return strings.Compare(a.Name, b.Name) })
	r.Figures = append(sorted.Figures, r.Figures...)
}

// rig has the servers.
type rig struct {
	broker    string
	conn      *amqp.Connection
	trip      time.Duration
	databases map[bool]*database // true: MariaDB
}

func newRig(t *tool, trip time.Duration) rig {
	broker := testkit.NewVirtualHost(t)
	conn, err := amqp.Dial(broker)
	t.must(err)
	t.Cleanup(func() { _ = conn.Close() })

	return rig{broker: broker, conn: conn, trip: trip, databases: map[bool]*database{}}
}

// run measures one trial, and counts its effects.
func (r rig) run(ctx context.Context, t *tool, c trial, messages int) {
	if c.fast {
		messages *= 4
	}
	if c.slow {
		messages /= 5
	}
	mariaDB := c.store == onMariaDB
	if r.databases[mariaDB] == nil {
		r.databases[mariaDB] = newDatabase(ctx, t, mariaDB, r.trip)
	}
	d := r.databases[mariaDB]
	d.reset(ctx, t, cmp.Or(c.rows, messages))

	w := work{Broker: r.broker, Database: d.url, Queue: "bench", store: stores[c.store], fails: c.fails}
	w.oneLoop, w.rows, w.runs = c.oneLoop, c.rows, new(atomic.Int64)
	w.meter = newMeter(messages/10, messages-messages/10)
	if c.place == far {
		w.Database = d.far.url
	}
	if c.broker != nil {
		w.Broker, w.Queue = c.broker.url(t), testkit.Name(t)
		if c.broker.queue != nil {
			w.Queue = c.broker.queue(t)
		}
		t.must(c.broker.fill(ctx, w, messages))
	} else {
		fill(ctx, t, r.conn, w.Queue, orders(messages, c.apart))
	}
	if !c.relays && c.broker == nil && !mariaDB {
		defer d.relayElsewhere(ctx, t, w.Broker)()
	}

	measure(ctx, t, c.system, w)
	w.print(&t.report, c.label(c.name))
	if c.place == far {
		t.add(c.label(c.name)+addedLatency, d.far.added(t), "µs")
	}
	if c.rows == 0 {
		count(t, d.db, messages, c.fails.wanted)
		return
	}

	t.add(c.label(c.name)+", runs", float64(w.runs.Load())/float64(messages), "a message")
	t.checkBooks(c.label(c.name), messages, c.rows, read(t, d.db, "SELECT id, n FROM effects"))
}

// measure runs the system until the meter has all messages.
func measure(ctx context.Context, t *tool, s system, w work) {
	ctx, stop := context.WithTimeoutCause(ctx, 5*time.Minute, fmt.Errorf("%s: not done in 5 minutes", s.name))
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- s.run(ctx, w) }()
	select {
	case <-w.done:
		stop()
		t.must(<-ended)
	case err := <-ended:
		t.Fatalf("%s ended after %d messages: %v, %v", s.name, w.settled, err, context.Cause(ctx))
	}
}

// count checks how often each message took effect.
func count(t *tool, db *sql.DB, messages int, wanted func(n int) (least, most int)) {
	t.check(messages, read(t, db, "SELECT id, n FROM effects WHERE n > 0"), wanted)
}

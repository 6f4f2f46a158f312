package main

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"math"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

func init() {
	commands["bench"] = command{"measure a service beside the consumers that people write by hand", bench}
}

// workers is how many messages a system handles at once, unless it has one loop. It is the default of a service.
const workers = 32

// work is one measurement, as a system sees it.
type work struct {
	*meter // nil if the consumer takes turns

	gate *gate // nil unless it does

	Broker, Database, Queue string

	store   store
	fails   failing
	oneLoop bool          // see system
	workers int           // see system
	rows    int           // see system
	runs    *atomic.Int64 // of a write-back handler
}

// concurrency is how many messages the system handles at once.
func (w work) concurrency() int {
	if w.oneLoop {
		return 1
	}
	return cmp.Or(w.workers, workers)
}

// onRabbitMQ reports whether the service has RabbitMQ's URL, which a Watermill application keeps to itself.
func (w work) onRabbitMQ() bool { return strings.HasPrefix(w.Broker, "amqp") }

// steadyPrefetch returns the prefetch that RabbitMQ's default reaches under load, or 0 where the default does not adapt.
// The pauses between turns would look like slow handlers, for which a consumer narrows it and returns messages.
func (w work) steadyPrefetch() int {
	if w.oneLoop || !w.onRabbitMQ() {
		return 0
	}
	return 4 * workers
}

// settle counts a finished message.
func (w work) settle() {
	if w.gate != nil {
		w.gate.pass()
		return
	}
	w.meter.settle(0)
}

// withoutTurns returns the work of an AMQP loop that only stores messages. The workers behind it take the turns.
func (w work) withoutTurns() work {
	w.gate = newGate()
	w.gate.allow(math.MaxInt32)

	return w
}

// scenario is a measurement without a peer, which makes its own rounds.
type scenario struct {
	name string
	run  func(ctx context.Context, t *tool, rounds, messages int)
}

var scenarios []scenario

func bench(ctx context.Context, t *tool) {
	rounds := t.flags.Int("rounds", 5, "rounds of the operations and the stored lanes; medians count")
	messages := t.flags.Int("messages", 6400, "timed messages of each variant, in all turns together")
	turn := t.flags.Int("turn", 10*workers, "messages of a turn; batches get six times as many, and slow systems fewer")
	trip := t.flags.Duration("trip", 0, "latency added to each round trip to the database, such as 500us, in rows without their own")
	tolerance := t.flags.Float64("tolerance", 0.2, "share by which the measured latency may differ from the wanted one")
	only := t.flags.String("only", "", "regular expression for the names of the rows; . runs all; the default is those of the tables")
	local := t.flags.Bool("local", false, "leave out the rows that have added latency")
	against := t.flags.String("against", "", "also compare each row with itself at this `commit`")
	withPeers := t.flags.Bool("peers", true, "compare each row with its peers")
	var files profiles
	t.flags.StringVar(&files.CPU, "cpuprofile", "", "`file` for a CPU profile of one row's turns, in the checkout")
	t.flags.StringVar(&files.Memory, "memprofile", "", "`file` for an allocation profile of the same; it distorts the times")
	t.parse()
	names, err := regexp.Compile(cmp.Or(*only, tableRows()+"|^"+shapePrefix+"|^"+operationsRow+"$"))
	t.must(err)

	rows := slices.DeleteFunc(chooseRows(names), func(s system) bool { return *local && s.trip > 0 })
	rows = withoutImpossible(rows)
	chosen := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool { return !names.MatchString(s.name) })
	if *only == "" && (*against != "" || !*withPeers) {
		chosen = nil // the operations are compared only with their baselines
	}
	switch {
	case len(rows)+len(chosen) == 0:
		t.Fatalf("no row matches %q: see tools/bench/rows.go", *only)
	case *rounds < 1 || *turn < 2*workers:
		t.Fatalf("give at least -rounds 1 and -turn %d", 2*workers)
	case files != profiles{} && len(rows) != 1:
		t.Fatalf("a profile needs one row, but %q matches %d: narrow -only", *only, len(rows))
	}

	self, err := os.Executable()
	t.must(err)
	var baseline string
	if *against != "" {
		baseline = buildBaseline(ctx, t, *against)
	}

	plan := schedule{turns: max(1, *messages / *turn), messages: *turn, trip: *trip, tolerance: *tolerance}
	for _, row := range rows {
		all := []*contender{{name: "checkout", program: self, system: row, profiles: files}}
		if baseline != "" && !row.byHand() && !lacks(ctx, *against, row.requirement()) {
			all = append(all, &contender{name: *against, program: baseline, system: row})
		}
		for _, peer := range row.peers() {
			if *withPeers && peer != "" {
				all = append(all, &contender{name: row.labelOf(peer), program: self, system: systemNamed(peer)})
			}
		}
		if baseline != "" && len(all) == 1 {
			fmt.Fprintf(os.Stderr, "row %q is left out: %s cannot run it\n", row.name, *against)
			continue
		}
		plan.compare(ctx, t, row.name, all)
	}

	for _, s := range chosen {
		s.run(ctx, t, *rounds, *messages)
	}
	t.addPeerTable()
	t.addShapeTable()
	t.addOperationTable()
	t.addCommitTable(rows, *against)
}

// chooseRows returns the systems with these names, except for mere peers of the others.
func chooseRows(names *regexp.Regexp) []system {
	return slices.DeleteFunc(slices.Clone(systems), func(s system) bool {
		runsAsPeer := slices.ContainsFunc(systems, func(row system) bool {
			return names.MatchString(row.name) && slices.Contains(row.peers(), s.name)
		})

		return !names.MatchString(s.name) || s.peer == "" && runsAsPeer
	})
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

// read returns two columns of numbers as a map.
func read(t *tool, db *sql.DB, query string) map[int]int {
	rows, err := db.QueryContext(context.Background(), query)
	t.must(err)
	defer rows.Close()
	m := make(map[int]int)
	for rows.Next() {
		var k, v int
		t.must(rows.Scan(&k, &v))
		m[k] = v
	}
	t.must(rows.Err())
	return m
}

// withoutImpossible leaves out the rows that cannot run here, and says so.
func withoutImpossible(rows []system) []system {
	return slices.DeleteFunc(rows, func(s system) bool {
		switch {
		case s.mySQL && os.Getenv(mySQLVariable) == "":
			fmt.Fprintf(os.Stderr, "row %q is left out: set %s, or run \"make bench\" with micromamba\n", s.name, mySQLVariable)
		case s.trip > 0 && runtime.GOOS != "linux":
			fmt.Fprintf(os.Stderr, "row %q is left out: its added latency needs Linux\n", s.name)
		default:
			return false
		}
		return true
	})
}

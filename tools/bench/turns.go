package main

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// Before the alternating turns, each variant has two long ones. Their lengths are in turns.
const (
	warmUpTurns   = 2
	countingTurns = 4 // the counts need no alternation, and each pause would add to them
)

// schedule is how the variants of a row take turns.
type schedule struct {
	rounds   int
	turns    int // of each variant in a round
	messages int // of a turn, before system.turnSize
	trip     time.Duration
}

// contender is the parent's side of a variant.
type contender struct {
	name     string
	program  string
	system   system
	profiles profiles

	process                *child
	db                     *sql.DB
	databasePID, brokerPID int // 0 if the server is not a local process
	effects                int
	counts                 report
	rounds                 []cost
}

// cost is the sum of some turns.
type cost struct {
	messages                          int
	elapsed, client, database, broker time.Duration
}

// compare measures a row. The first contender's figures are divided by each other contender's.
func (s schedule) compare(ctx context.Context, t *tool, row string, all []*contender) {
	fmt.Fprintln(os.Stderr, row)
	for _, c := range all {
		c.start(t, s)
	}
	for _, c := range all {
		c.awaitWarm(t, row)
	}
	for _, c := range all {
		c.count(ctx, t, countingTurns*c.system.turnSize(s.messages))
	}

	for turn := range s.rounds * s.turns {
		for _, i := range rand.Perm(len(all)) {
			c := all[i]
			c.turn(ctx, t, c.system.turnSize(s.messages), &c.rounds[turn/s.turns])
		}
	}

	own := all[0].timings()
	for _, other := range all[1:] {
		t.addRatios(row+" to "+other.name, own, other.timings())
	}
	for _, c := range all {
		t.must(c.db.Close())
		t.must(c.process.in.Encode(0))
	}
	for _, c := range all {
		c.finish(t, row+" ["+c.name+"]")
	}
}

func (c *contender) start(t *tool, s schedule) {
	process, err := startProgram(c.program, os.Stderr, "bench-variant", "-json")
	t.must(err)
	c.process = process
	c.rounds = make([]cost, s.rounds)
	t.Cleanup(c.stop)

	surplus := 5 * workers // keeps the consumer busy to the end of its last turn
	if c.system.fast {
		surplus = 2 * rabbit.BatchPrefetch
	}
	size := c.system.turnSize(s.messages)
	t.must(process.in.Encode(variantConfig{
		System:   c.system.name,
		Backlog:  (warmUpTurns+countingTurns+s.rounds*s.turns)*size + surplus,
		WarmUp:   warmUpTurns * size,
		Trip:     s.trip,
		Profiles: c.profiles,
	}))
}

// stop waits until the variant has dropped its database and queues.
func (c *contender) stop() {
	_ = c.process.end.Close()
	_ = c.process.Wait() // its faults are in its report
}

func (c *contender) receive(t *tool, answer any) {
	if err := c.process.out.Decode(answer); err != nil {
		t.Fatalf("%s [%s] has ended, see its output above: %v", c.system.name, c.name, err)
	}
}

func (c *contender) awaitWarm(t *tool, row string) {
	var servers endpoints
	c.receive(t, &servers)
	db, err := stores[c.system.store].open(servers.Database)
	t.must(err)
	c.db = db

	find := func(kind, url string) int {
		pid := findServer(hostPort(url))
		note := fmt.Sprintf("%s: the %s's time and the total are not measured: it is not a local process of this user", row, kind)
		if pid == 0 && !slices.Contains(t.Notes, note) {
			t.Notes = append(t.Notes, note)
		}

		return pid
	}
	c.databasePID = find("database", servers.Database)
	c.brokerPID = find("broker", servers.Broker)
}

var serverAddress = regexp.MustCompile(`[@(/]([^@()/,]+:[0-9]+)(?:[)/?,]|$)`)

// hostPort returns the first server of a URL or data source name, or "" if it names no port.
func hostPort(url string) string {
	if match := serverAddress.FindStringSubmatch(url); match != nil {
		return match[1]
	}

	return ""
}

// newEffects counts the messages committed since the last call. The gate cannot: it stops in the middle of a batch.
func (c *contender) newEffects(ctx context.Context, t *tool) int {
	before := c.effects
	t.must(c.db.QueryRowContext(ctx, "SELECT sum(n) FROM effects").Scan(&c.effects))

	return c.effects - before
}

// turn runs one turn, and adds its cost to sum.
func (c *contender) turn(ctx context.Context, t *tool, messages int, sum *cost) (usage clientUsage) {
	before := readProcesses()
	sum.database -= before.treeTime(c.databasePID)
	sum.broker -= before.treeTime(c.brokerPID)

	t.must(c.process.in.Encode(messages))
	c.receive(t, &usage)

	after := readProcesses()
	sum.database += after.treeTime(c.databasePID)
	sum.broker += after.treeTime(c.brokerPID)
	sum.client += usage.Processor
	sum.elapsed += usage.Elapsed
	sum.messages += c.newEffects(ctx, t)

	return usage
}

func (c *contender) count(ctx context.Context, t *tool, messages int) {
	c.newEffects(ctx, t) // of the warm-up
	var sum cost
	usage := c.turn(ctx, t, messages, &sum)

	handled := float64(sum.messages)
	c.counts.add("round trips", float64(usage.RoundTrips)/handled, "a message")
	c.counts.add("goroutines", float64(usage.Goroutines)/handled, "a message")
	c.counts.add("allocations", float64(usage.Allocations)/handled, "a message")
}

// timings returns the rate and the processor times of each round.
func (c *contender) timings() *report {
	r := &report{}
	for _, round := range c.rounds {
		messages := float64(round.messages)
		addTime := func(name string, used time.Duration) {
			r.add(name, float64(used.Microseconds())/messages, "µs a message")
		}

		r.add("rate", messages/round.elapsed.Seconds(), "messages/s")
		if c.databasePID != 0 && c.brokerPID != 0 {
			addTime("total time", round.client+round.database+round.broker)
		}
		addTime("client time", round.client)
		if c.databasePID != 0 {
			addTime("database time", round.database)
		}
		if c.brokerPID != 0 {
			addTime("broker time", round.broker)
		}
	}

	return r
}

// addRatios divides each figure by the other's in the same round.
func (r *report) addRatios(label string, own, other *report) {
	for _, f := range own.Figures {
		divisor := other.figure(f.Name)
		for round, value := range f.Rounds {
			if divisor != nil && divisor.Rounds[round] > 0 {
				r.add("ratio, "+label+", "+f.Name, value/divisor.Rounds[round], "")
			}
		}
	}
}

// finish adds the variant's figures, and the result of its check of the effects.
func (c *contender) finish(t *tool, label string) {
	var final report
	c.receive(t, &final)
	c.stop()

	for _, fault := range final.Faults {
		t.faultf("%s: %s", label, fault)
	}
	for _, f := range slices.Concat(c.timings().Figures, c.counts.Figures, final.Figures) {
		name := label + ", " + f.Name
		if slices.Contains([]string{"messages", "lost", "doubled"}, f.Name) {
			name = f.Name // one line for all variants
		}
		for _, value := range f.Rounds {
			t.add(name, value, f.Unit)
		}
	}
}

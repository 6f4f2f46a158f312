package main

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"slices"
	"time"
)

// Before the alternating turns, each variant has two long ones. Their lengths are in turns.
const (
	warmUpTurns   = 2
	countingTurns = 2 // the counts need no alternation, and each pause would add to them
)

// schedule is how the variants of a row take turns.
type schedule struct {
	turns    int // of each variant
	messages int // of a turn, before system.turnSize
	trip     time.Duration

	tolerance float64 // see checkLatency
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
	costs                  costs
}

// compare measures a row. The first contender's figures are divided by each other contender's.
func (s schedule) compare(ctx context.Context, t *tool, row string, all []*contender) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), row)
	own := all[0].system
	s.trip = cmp.Or(own.trip, s.trip)
	if own.waitsForEachTrip() {
		s.turns = max(1, s.turns/2)
	}

	for _, c := range all {
		c.start(t, s)
	}
	for _, c := range all {
		c.awaitWarm(t, row)
	}
	for _, c := range all {
		c.count(ctx, t, countingTurns*c.system.turnSize(s.messages))
	}

	for range s.turns {
		for _, i := range rand.Perm(len(all)) {
			c := all[i]
			c.timeTurn(ctx, t, c.system.turnSize(s.messages))
		}
	}

	for _, other := range all[1:] {
		t.addRatios(row+" to "+other.name, all[0].costs, other.costs)
	}
	for _, c := range all {
		t.must(c.db.Close())
		t.must(c.process.in.Encode(0))
	}
	for _, c := range all {
		c.finish(t, s, row+" ["+c.name+"]")
	}
}

func (c *contender) start(t *tool, s schedule) {
	process, err := startProgram(c.program, os.Stderr, "bench-variant", "-json")
	t.must(err)
	c.process = process
	c.costs = costs{}
	t.Cleanup(c.stop)

	surplus := 5 * workers // keeps the consumer busy to the end of its last turn
	if c.system.fast {
		surplus = 2 * batchPrefetch
	}
	if c.system.killed {
		surplus += 2 * workers // for the process that is killed
	}
	surplus += c.system.ahead
	size := c.system.turnSize(s.messages)
	t.must(process.in.Encode(variantConfig{
		System:   c.system.name,
		Backlog:  (warmUpTurns+countingTurns+s.turns)*size + surplus,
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

func (c *contender) turn(t *tool, messages int) (usage clientUsage) {
	t.must(c.process.in.Encode(messages))
	c.receive(t, &usage)

	return usage
}

// serverTimes returns the processor time that the servers have used so far.
func (c *contender) serverTimes() (database, broker time.Duration) {
	if c.databasePID != 0 {
		database = treeTime(c.databasePID)
	}
	if c.brokerPID != 0 {
		broker = processTime(c.brokerPID) // its children handle no messages, and RabbitMQ's periodic checks would add noise
	}

	return database, broker
}

// timeTurn runs one turn, and notes its costs.
func (c *contender) timeTurn(ctx context.Context, t *tool, messages int) {
	databaseBefore, brokerBefore := c.serverTimes()
	usage := c.turn(t, messages)
	database, broker := c.serverTimes()
	database -= databaseBefore
	broker -= brokerBefore

	handled := c.newEffects(ctx, t)
	c.costs.add(elapsedTime, usage.Elapsed, handled)
	c.costs.add(clientTime, usage.Processor, handled)
	if c.databasePID != 0 {
		c.costs.add(databaseTime, database, handled)
	}
	if c.brokerPID != 0 {
		c.costs.add(brokerTime, broker, handled)
	}
	if c.databasePID != 0 && c.brokerPID != 0 {
		c.costs.add(totalTime, usage.Processor+database+broker, handled)
	}
}

// count runs one turn, and notes its counts.
func (c *contender) count(ctx context.Context, t *tool, messages int) {
	c.newEffects(ctx, t) // of the warm-up
	usage := c.turn(t, messages)

	handled := float64(c.newEffects(ctx, t))
	if runtime.GOOS == "linux" { // see traffic
		c.counts.add("round trips", float64(usage.RoundTrips)/handled, "a message")
	}
	c.counts.add("goroutines", float64(usage.Goroutines)/handled, "a message")
	c.counts.add("allocations", float64(usage.Allocations)/handled, "a message")
}

// finish adds the variant's figures, and the result of its check of the effects.
func (c *contender) finish(t *tool, s schedule, label string) {
	var final report
	c.receive(t, &final)
	c.stop()

	final.checkLatency(s.trip, s.tolerance)
	for _, fault := range final.Faults {
		t.faultf("%s: %s", label, fault)
	}
	t.addCosts(label, c.costs)
	for _, f := range slices.Concat(c.counts.Figures, final.Figures) {
		name := label + ", " + f.Name
		if slices.Contains([]string{"messages", "lost", "doubled"}, f.Name) {
			name = f.Name // one line for all variants
		}
		t.add(name, f.Value, f.Unit)
	}
}

package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// sessionsFile has the commands of the runbook with all of their output.
const sessionsFile = "testdata/sessions.md"

// TestTheRunbookIsTrue runs the commands in sessionsFile and compares their output. With SEKALI_UPDATE_RUNBOOK=1, it
// writes changed output into the file. TestTheRunbookQuotesItsSessions compares the pages with that file.
func TestTheRunbookIsTrue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	runSessions(t, sessionsFile, func(t *testing.T, heading string) session {
		setup, ok := situations[heading]
		if !ok {
			t.Fatalf("no situation for %q", heading)
		}
		d := newEmptyDesk(t, places[0])
		if !withoutStock[heading] {
			d.restart()
		}
		d.env, d.terminal = append(d.env, "SEKALI_MANAGEMENT_URL="), true
		setup(d)

		return session{call: d.call, meanwhile: func(event string) { meanwhile[event](d) }}
	})
}

// session is the system against which the commands under one heading run.
type session struct {
	call func(args ...string) result
	// meanwhile performs the event that a comment between two commands names.
	meanwhile func(event string)
}

// runSessions runs each section of a file as a subtest, whose service ends with it.
func runSessions(t *testing.T, file string, begin func(t *testing.T, heading string) session) {
	t.Helper()
	text, err := os.ReadFile(file)
	testkit.Must(t, err)

	const headingMark = "\n## "
	sections := strings.Split(string(text), headingMark) // the first is the file's introduction
	for i := 1; i < len(sections); i++ {
		heading, _, _ := strings.Cut(sections[i], "\n")
		t.Run(heading, func(t *testing.T) {
			t.Parallel()
			sections[i] = begin(t, heading).run(t, heading, sections[i])
		})
	}

	if os.Getenv("SEKALI_UPDATE_RUNBOOK") != "" {
		t.Cleanup(func() {
			written := hostAndName.ReplaceAllString(strings.Join(sections, headingMark), "PostgreSQL at db:5432/shop ")
			testkit.Must(t, os.WriteFile(file, []byte(vhost.ReplaceAllString(written, "rabbit:5672/")), 0o600))
		})
	}
}

// run runs the commands of a section. It returns the section with what they have printed, where that differs.
func (s session) run(t *testing.T, heading, section string) string {
	var out, printed, shown []string
	compare := func() {
		if got, want := normal(printed), normal(shown); got != want && (!varies[heading] || want == "" || !within(want, got)) {
			t.Errorf("it prints\n%s\nand the session has\n%s", got, want)
			shown = printed
		}
		out = append(out, shown...)
		printed, shown = nil, nil
	}

	var inBlock bool
	var run string
	for line := range strings.SplitSeq(section, "\n") {
		switch {
		case line == "```console":
			inBlock = true
		case inBlock && line == "```":
			compare()
			inBlock = false
		case inBlock && strings.HasPrefix(line, "# "):
			compare()
			s.meanwhile(strings.TrimPrefix(line, "# "))
		case inBlock && strings.HasPrefix(line, "$ "):
			compare()
			if found := s.lastRun(); found != "" {
				run = found
			}
			args := words(strings.TrimPrefix(line, "$ sekali "))
			for i := range args {
				if runID.MatchString(args[i]) {
					args[i] = run
				}
			}
			r := s.call(args...)
			printed = strings.Split(strings.TrimSuffix(asInDefaultHost(instance.ReplaceAllString(r.both, "instance: web-1/7")), "\n"), "\n")
		case inBlock:
			shown = append(shown, line)
			continue
		}
		out = append(out, line)
	}

	return strings.Join(out, "\n")
}

// situations in which the sections begin.
var situations = map[string]func(d *desk){
	"Check consumer status": func(d *desk) {
		d.publishOrders(20) // in a row, so the circuit breaker opens
		d.awaitLetters(20)
		d.statusHas(`"state":"stopped"`, `"failing":`)
	},
	"Run a retry, or cancel a timer": func(d *desk) { d.storeWaiting("4711") },
	"Inspect dead letters": func(d *desk) {
		d.startHandWired() // a service collects its letters itself
		d.uncollected(3)
	},
	"Redrive dead letters": func(d *desk) { d.letters(40) },
	"Read the audit log":   func(d *desk) { d.letters(2) },
	"Edit a dead letter":   func(d *desk) { d.letters(1); d.fix() },
	"Resume an interrupted redrive": func(d *desk) {
		d.letters(60)
		d.fix()
		p := d.spawn("dlq", "redrive", "--yes", "--queue", "orders.stock", "--rate", "5", "--why", "fixed in 1.4")
		d.until("some were sent", func() bool { return d.count("--state", "sent,resolved") > 0 })
		p.interrupt().wants(exitLeft)
	},
	"Find out whether a message was processed": func(d *desk) { d.letters(1) },
	"Resolve conflict, split and unknown letters": func(d *desk) {
		d.fix()
		for _, key := range []string{"order-1", "order-2"} {
			d.publish("orders.stock", key, "body of "+key)
		}
		d.processed("order-1", "order-2")
		for i, key := range []string{"order-1", "order-2", "order-3"} {
			d.publish("orders.stock.dlq", key, "another body")
			d.awaitLetters(i + 1)
		}
		d.exec(`UPDATE processed_messages SET fingerprint = x'00' WHERE message_key = 'order-2'`)
	},
	"Pause a consumer": func(d *desk) { d.statusHas(`"instances":`, `"per_minute":`) },
	"Outbox messages are not sent": func(d *desk) {
		d.create("outbox")
		d.write("orders.shipped", "0198c3a2-7b1c-7def-8a3b-5d2f1e0c9b8a", "0198c3a2-7b1d-7c04-9e51-c7f3a1b2d6e0")
		d.refused(2)
		d.write("orders.shipped", "0198c3a2-9f40-7a3e-8d17-2b6c5e4f9a01")
	},
	"Resolve an uncertain call": func(d *desk) {
		d.courier()
		d.uncertain("order-4711")
	},
	"Unblock an ordered group": func(d *desk) {
		o := d.ordered()
		o.send("order-7", 1, 3, 4)
		o.applied("order-7", 1)
		o.holds(1, 2)
	},
	"Release all groups": func(d *desk) {
		o := d.ordered()
		for _, group := range []string{"order-7", "order-8", "order-9"} {
			o.send(group, 2)
		}
		o.holds(3, 3)
		o.exec("UPDATE sekali_order_held SET held_at = held_at - 3600000000")
	},
	"Resume a stopped group": func(d *desk) {
		o := d.ordered()
		o.publishChanges("order-7", 1, 2)
		o.applied("order-7", 1, 2)
		o.exec("DELETE FROM sekali_outbox_numbers")
		o.publishChanges("order-7", 3)
		o.until("it is a dead letter", func() bool { return o.count() == 1 })
	},
	"A handler panics": func(d *desk) {
		d.delays = []time.Duration{10 * time.Millisecond}
		d.restart()

		d.publish(d.queue, "cart-1", "{}")
		d.awaitLetters(1)
	},
	"Send a letter under a new key": func(d *desk) {
		d.fix()
		d.publish(d.queue, "order-1", "lamp")
		d.processed("order-1")
		d.publish(d.queue, "order-1", "desk")
		d.awaitLetters(1)
	},
	"No consumer reads a topic": func(d *desk) {
		r := besideUnreadQueue(d.shop, d.url)
		r.fixed.Store(true)
		r.sendUnread("ships")
	},
	"In a deploy job": func(d *desk) {
		d.create("outbox", "calls", "order", "endpoint", "queues")
		d.exec("DROP INDEX sekali_actions_claim")
	},
	"Turn ordering on or off": func(d *desk) {
		d.register(orderedConsumer)
		d.box.Ended(d.t.Context(), orderedConsumer) // or it reports itself after two seconds
	},
	"Change a key rule":       func(d *desk) { d.stop() },
	"Replace or move a queue": func(d *desk) { d.declare("orders.stock.v2") },
	"Retire a consumer":       func(d *desk) { d.stop() },
	"Rename a consumer":       func(*desk) {},
	"Purge old claims and dead letters": func(d *desk) {
		d.fix()
		d.publish("orders.stock", "old", "x")
		d.publish("orders.stock", "young", "x")
		d.processed("old", "young")
		d.exec(strings.ReplaceAll(d.place.aged, "- 2 *", "- 40 *"))
	},
	"Erase personal data (GDPR)":              func(d *desk) { d.letters(1) },
	"Without KeepSent":                        func(d *desk) { d.letters(1) },
	"A database or the broker is unreachable": func(d *desk) { d.call("migrate", "--apply").wants(exitDone) },
}

// withoutStock has the sections that begin without the service of the queue orders.stock.
var withoutStock = map[string]bool{
	"In a deploy job":              true,
	"Inspect dead letters":         true,
	"Outbox messages are not sent": true,
	"Unblock an ordered group":     true,
	"Release all groups":           true,
	"Resume a stopped group":       true,
}

// meanwhile is what happens between two commands.
var meanwhile = map[string]func(d *desk){
	"the fix is deployed":      func(d *desk) { d.fix() },
	"the message is processed": func(d *desk) { d.processed("cart-1") },
	"the queue is created":     func(d *desk) { d.declare("orders.shipped") },
}

// varies has the sections whose output depends on timing, such as the moment of an interrupt or a heartbeat. Their
// sessions have only the lines that are always printed.
var varies = map[string]bool{
	"Resume an interrupted redrive": true,
	"No consumer reads a topic":     true,
	"A Kafka partition is stopped":  true,
	"A consumer of Kafka":           true,
	"A handler panics":              true,
	"Repeated events":               true,
	"Calls after a restore":         true,
}

// within reports whether text has all lines, in their order.
func within(lines, text string) bool {
	rest := strings.Split(text, "\n")
	for line := range strings.SplitSeq(lines, "\n") {
		i := slices.Index(rest, line)
		if i < 0 {
			return false
		}
		rest = rest[i+1:]
	}
	return true
}

// statusHas waits for heartbeats.
func (d *desk) statusHas(texts ...string) {
	d.until("the status says so", func() bool {
		out := d.call("status", "--json").out
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) })
	})
}

// asInDefaultHost removes the test's virtual host from the names of queues, and aligns the tables
// again.
func asInDefaultHost(text string) string {
	if !tenant.MatchString(text) {
		return text
	}
	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	for line := range strings.Lines(tenant.ReplaceAllString(text, "")) {
		_, _ = table.Write([]byte(columns.ReplaceAllString(line, "\t")))
	}
	_ = table.Flush()
	return out.String()
}

func lastRun(d *desk) string { return session{call: d.call}.lastRun() }

func (s session) lastRun() string {
	if all := s.call("dlq", "runs", "--limit", "1", "--json").lines(); len(all) > 0 {
		id, _ := all[0]["run"].(string)
		return id
	}
	return ""
}

// words splits a line. Words with blanks are in double quotes.
func words(line string) (all []string) {
	for i, part := range strings.Split(line, `"`) {
		if i%2 == 1 {
			all = append(all, part)
		} else {
			all = append(all, strings.Fields(part)...)
		}
	}
	return all
}

var (
	runID       = regexp.MustCompile(`\b\d{8}-\d{6}-[0-9a-f]{8}\b`)
	tenant      = regexp.MustCompile(`/testtherunbookistrue_\w+/`)
	instance    = regexp.MustCompile(`instance:\s+\S+/\d+`)
	columns     = regexp.MustCompile(`  +`)
	hostAndName = regexp.MustCompile(`(?:PostgreSQL|SQLite) at\s+\S+\s+`) // the path may begin or end a line
	vhost       = regexp.MustCompile(`127\.0\.0\.1:\d+/[a-z0-9_]*`)
	variable    = []*regexp.Regexp{
		runID,
		regexp.MustCompile(`\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?Z`),
		regexp.MustCompile(`\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f-]+\b`),
		regexp.MustCompile(`\b(\d+(\.\d+)?(ms|s|m|h|d))+\b`),
		regexp.MustCompile(`\b[0-9a-f]{16,}\b`),
		regexp.MustCompile(`\b\d+(\.\d)?\b`),
	}
	blanks = regexp.MustCompile(`[ ]+`)
	// The CLI polls a ramp that a service sends, so it prints only the steps that it happens to see.
	rampStep = regexp.MustCompile(`(?m)^sekali: \d+ sent: \d+ processed, \d+ failed again$\n?`)
)

// normal removes what differs from run to run.
func normal(lines []string) string {
	text := rampStep.ReplaceAllString(strings.Join(lines, "\n"), "")
	text = vhost.ReplaceAllString(hostAndName.ReplaceAllString(text, "PostgreSQL "), "rabbit:5672/")
	for _, v := range variable {
		text = v.ReplaceAllString(text, "~")
	}
	text = strings.ReplaceAll(text, "~ letters", "~ letter")
	return strings.TrimSpace(strings.ReplaceAll(blanks.ReplaceAllString(text, " "), " \n", "\n"))
}

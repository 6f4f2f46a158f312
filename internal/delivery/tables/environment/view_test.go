package environment

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"
)

// viewAt is what a process at a place sees of a stored record.
func viewAt(p place, stored string) *view {
	v := &view{
		here: p, stored: stored, server: fmt.Sprint(p.database, p.server, p.started),
		tables: map[string]int64{recordTable: 1, Events: 2, Timers: 3},
	}
	v.record, _ = decodeRecord(stored)

	return v
}

// recordOf is the stored record of a database on which a service has started.
func recordOf(p place) string {
	var r record
	r.learn(p)

	return r.encode()
}

func changed(p place, changes ...func(*place)) place {
	for _, change := range changes {
		change(&p)
	}

	return p
}

func upgrade(p *place) {
	p.cluster += "1"
	p.started += "1"
}

func restart(p *place)      { p.started += "2" }
func forgetBroker(p *place) { p.brokers = nil }

func reloaded(v *view) *view {
	v.tables = map[string]int64{recordTable: 11, Events: 12, Timers: 13}
	return v
}

func marked(v *view, own, mark string) *view {
	v.environment = own
	v.mark = mark

	return v
}

func TestWhatARunningProcessTakesForACopy(t *testing.T) {
	original := production()
	originals := recordOf(original)
	staging := changed(original, upgrade, failOver, moveBroker)
	twin := changed(original, restart, moveBroker) // with the same identity and address
	relay := changed(original, forgetBroker)
	stagingsRelay := changed(staging, forgetBroker)

	var extended record
	extended.learn(original)
	extended.learn(changed(original, func(p *place) { p.service = "mail" }, moveBroker))

	for name, c := range map[string]struct {
		before, now *view
		isCopy      bool
	}{
		"a restart":  {before: viewAt(original, originals), now: viewAt(changed(original, restart), originals)},
		"a failover": {before: viewAt(original, originals), now: viewAt(changed(original, failOver), originals)},
		"an upgrade": {before: viewAt(original, originals), now: viewAt(changed(original, upgrade), originals)},
		"an upgrade after another service's start": {
			before: viewAt(original, originals), now: viewAt(changed(original, upgrade), extended.encode()),
		},
		"an upgrade with an unknown broker": {
			before: viewAt(relay, recordOf(relay)), now: viewAt(changed(relay, upgrade), recordOf(relay)),
		},
		"rebuilt tables":   {before: viewAt(original, originals), now: reloaded(viewAt(original, originals))},
		"a deleted record": {before: viewAt(original, originals), now: viewAt(original, "")},
		"a renamed environment": {
			before: marked(viewAt(original, originals), "prod", "prod"), now: marked(viewAt(original, originals), "prod", "live"),
		},
		"a failover after the environment was renamed": {
			before: marked(viewAt(original, originals), "prod", "live"),
			now:    marked(viewAt(changed(original, failOver), originals), "prod", "live"),
		},

		"a dump into the same database": {
			before: viewAt(staging, recordOf(staging)), now: reloaded(viewAt(staging, originals)), isCopy: true,
		},
		"a dump with an unknown broker": {
			before: viewAt(stagingsRelay, recordOf(stagingsRelay)), now: reloaded(viewAt(stagingsRelay, originals)), isCopy: true,
		},
		"a dump without a record": {
			before: viewAt(staging, recordOf(staging)), now: reloaded(viewAt(staging, "")), isCopy: true,
		},
		"a dump over an earlier snapshot": {
			before: viewAt(twin, recordOf(twin)), now: viewAt(changed(twin, upgrade), originals), isCopy: true,
		},
		"a snapshot with the same address": {
			before: viewAt(twin, recordOf(twin)), now: viewAt(changed(twin, restart), originals), isCopy: true,
		},
		"a snapshot that only its mark shows": {
			before: marked(viewAt(relay, originals), "staging", "staging"),
			now:    marked(viewAt(changed(relay, failOver), originals), "staging", "prod"), isCopy: true,
		},
	} {
		if reason := c.now.whyCopy(c.before); (reason != "") != c.isCopy {
			t.Errorf("%s: the reason is %q, want a copy: %t", name, reason, c.isCopy)
		}
	}
}

// Production and staging both run on 127.0.0.1. Production restarts and upgrades its server, and staging does the same, or
// takes a dump or a snapshot of production.
func TestOnlyARefreshFromProductionShowsACopy(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		original := changed(production(), func(p *place) { p.server = "127.0.0.1:5432" })
		staging := changed(original, upgrade, moveBroker)
		views := []*view{viewAt(original, recordOf(original)), viewAt(staging, recordOf(staging))}

		for step := range 30 {
			system := random.IntN(2)
			before := views[system]
			here, stored := before.here, before.stored
			here.started = fmt.Sprint("step ", step)

			isRefresh := system == 1 && random.IntN(2) == 0
			if isRefresh {
				stored = views[0].stored
				here.cluster = views[0].here.cluster
			}
			if random.IntN(2) == 0 { // an upgrade or a dump
				here.cluster = fmt.Sprint("cluster ", step)
			}

			now := viewAt(here, stored)
			if reason := now.whyCopy(before); (reason != "") != isRefresh {
				t.Fatalf("seed %d, step %d: the reason is %q, want a copy: %t", seed, step, reason, isRefresh)
			}
			if isRefresh && now.whyCopy(nil) == "" {
				t.Fatalf("seed %d, step %d: a start would miss the copy", seed, step)
			}

			now.record.moveTo(here)
			views[system] = viewAt(here, now.record.encode())
			if reason := views[system].whyCopy(nil); reason != "" {
				t.Fatalf("seed %d, step %d: the next start would withhold later work: %s", seed, step, reason)
			}
		}
	}
}

func TestARestoreIsAwaitedUntilItHasEveryTable(t *testing.T) {
	before := viewAt(production(), "")

	dropped := viewAt(production(), "")
	maps.DeleteFunc(dropped.tables, func(table string, _ int64) bool { return table == Timers })
	if table := dropped.awaitedTable(before); table != "" {
		t.Errorf("it awaits %s, although nothing else was replaced", table)
	}

	dropped.tables[recordTable]++
	if table := dropped.awaitedTable(before); table != Timers {
		t.Errorf("it awaits %q", table)
	}
}

func TestEachChangeProlongsTheSettling(t *testing.T) {
	var s settling
	for _, picture := range []string{"outbox", "outbox and record"} {
		for range quietLooks - 1 {
			if s.note(picture, time.Now()) {
				t.Fatalf("the restore has ended early, with %s", picture)
			}
		}
	}
	if !s.note("outbox and record", time.Now()) {
		t.Error("the restore has not ended")
	}
}

//go:build long

package rolling

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// database is a driver, and how to make an empty database for it.
type database struct {
	name, driver string
	create       func(testing.TB) string
}

var databases = []database{
	{"pq", "postgres", testkit.NewPostgresDatabase},
	{"pgx", "pgx", testkit.NewPostgresDatabase},
	{"mariadb", "mysql", testkit.NewMariaDBDatabase},
	{"sqlite", "sqlite", func(t testing.TB) string { return sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")) }},
}

func TestUpgradeAndRollbackLoseAndDoubleNothing(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	old := build{"old", release.Build(t, release.Previous, "service")}
	head := build{"new", release.Build(t, release.Checkout, "service")}
	oldCLI := release.CLI(t, release.Previous)
	cli := release.CLI(t, release.Checkout)

	for _, d := range databases {
		t.Run("service-"+d.name, func(t *testing.T) { upgradeAndRollBack(newWorld(t, d, cli), old, head) })
	}

	for _, d := range databases[1:3] {
		t.Run("KeepSent-and-Migrate-"+d.name, func(t *testing.T) {
			w := newWorld(t, d, cli)
			w.keeps = true
			w.migratesItself = true
			upgradeAndRollBack(w, old, head)
		})

		// A migration may create tables that the grants of this role do not name.
		t.Run("role-"+d.name, func(t *testing.T) {
			w := newWorld(t, d, cli)
			w.useReleasedRole(old, oldCLI)
			upgradeAndRollBack(w, old, head)
		})
	}
}

func upgradeAndRollBack(w *world, old, head build) {
	w.stage("old only")
	firstOld := w.start(old, "-migrate")
	w.loaded = true
	w.awaitWork(old)
	w.crash(w.start(old), "before the ack")
	w.leaveUnfinished()

	w.stage("migration")
	w.migrate(old, head)

	w.stage("new beside old")
	w.crash(w.launch(head, nil), "before the call") // its first one, so the row does not say that the handler uses keys
	w.crash(w.start(head), "before the commit")
	w.interrupt(head)
	firstNew := w.start(head)
	w.awaitWork(old, head)
	w.exchangeRequests(old, head)
	w.crash(w.start(head, "-migrate"), "after the call")

	w.stage("new only")
	w.stop(firstNew)
	w.crash(firstOld, "after the relay's publish")
	w.fixes++
	earlier := len(w.orders)
	lastNew := w.start(head, "-migrate")
	w.awaitWork(head)
	w.takeOver(head)
	w.crash(w.start(head, "-migrate"), "before the ack")
	w.finish(w.orders)
	w.awaitKept(w.orders[earlier:])
	w.leaveUnfinished()

	w.stage("rollback: old beside new, on the new tables")
	w.fixes++
	w.crash(w.start(old), "after the call")
	w.interrupt(old)
	lastOld := w.start(old, "-migrate")
	w.awaitWork(old, head)
	w.exchangeRequests(head, old)

	w.stage("old only, on the new tables")
	w.stop(lastNew)
	w.takeOver(old)

	w.stage("drain")
	w.drain(lastOld)
	w.run(head, "-migrate", "-redrive") // a second upgrade is possible, and finds every letter processed
	w.audit()
	w.auditCallLetters()
	w.auditKeeping()
}

// interrupt leaves the other build half a call, and an ordered message whose handler has run.
func (w *world) interrupt(b build) {
	w.crash(w.start(b), "between two requests")
	w.crash(w.start(b), "before an ordered commit")
}

// exchangeRequests gives each build a new HTTP request, and a retry of all earlier ones. A retry must get the response
// of the build that ran the handler.
func (w *world) exchangeRequests(builds ...build) {
	for _, b := range builds {
		w.responders = append(w.responders, b.name)
		var keys []string
		for key := range w.responders {
			keys = append(keys, strconv.Itoa(key))
		}

		w.forgetReports()
		w.stop(w.start(b, "-requests", strings.Join(keys, " ")))
		for key, first := range w.responders {
			if !w.reported(fmt.Sprintf("response %d 200 %s", key, first)) {
				w.t.Fatalf("the %s build did not answer request %d with the response of the %s build", b.name, key, first)
			}
		}
	}
	if n := w.count("SELECT COUNT(*) FROM requests"); n != len(w.responders) {
		w.t.Fatalf("%d effects of %d requests", n, len(w.responders))
	}
}

// leaveUnfinished makes the running build store a queued retry, a dead letter, a timer, an open call and a held
// message. They stay until an instance has the next fix.
func (w *world) leaveUnfinished() {
	fix := w.fixes + 1
	retry, call, timer := w.order("retry", fix), w.order("call", fix), w.order("timer", fix)
	w.letters++
	w.order("dead", fix)

	w.until("unfinished work of each kind", func() bool {
		return w.reported("failed "+retry) && w.reported("failed "+call) &&
			w.happened(timer, "ordered") && w.count(countLetters) == w.letters
	})

	gap := w.order("gap", fix)
	w.until("the gap to get its number", func() bool { return w.happened(gap, "ordered") })
	w.held = append(w.held, w.order("held", fix))
	w.until("a held message", func() bool {
		return w.count(fmt.Sprintf("SELECT COUNT(*) FROM sekali_order_held WHERE group_key = 'gap-%d'", fix)) > 0
	})
}

// takeOver has b, the only build that runs, finish all that the other one left, and skip a copy of every order.
func (w *world) takeOver(b build) {
	orders := w.orders
	w.run(b, "-redrive")
	w.exec("UPDATE sekali_outbox_later SET send_at = created_at WHERE name LIKE 'timer%'") // a day passes
	w.finish(orders)

	w.forgetReports()
	for _, id := range orders {
		w.publish(id)
	}
	for _, id := range orders {
		w.until("a copy of "+id+" to be skipped", func() bool { return w.reported("skipped " + id) })
	}
}

// finish waits for the effects of orders.
func (w *world) finish(orders []string) {
	w.until("the effects of all earlier orders", func() bool { return len(w.missing(orders)) == 0 })
}

// awaitWork waits until each build has committed each step, and has written each kind of message. If there are two
// builds, one must have relayed a row of the other.
func (w *world) awaitWork(builds ...build) {
	w.readEffects()
	before := w.effects
	await := func(what string, matches func(effect, signatures) bool) {
		w.until(what, func() bool {
			for e, by := range w.effects {
				if _, earlier := before[e]; !earlier && matches(e, by) {
					return true
				}
			}
			return false
		})
	}

	for _, b := range builds {
		for _, step := range w.steps {
			await(b.name+" to commit "+step, func(e effect, by signatures) bool { return e.step == step && by.handler == b.name })
		}
		for _, step := range w.steps[1:] {
			await(b.name+" to write "+step, func(e effect, by signatures) bool { return e.step == step && by.writer == b.name })
		}
	}
	if len(builds) > 1 {
		await("a row that the other build relays", func(_ effect, by signatures) bool { return by.writer != by.relay })
	}
}

// drain ends the load, and stops the last instance when no message is left that could double an effect.
func (w *world) drain(last *instance) {
	w.loaded = false
	w.until("all effects", func() bool { return len(w.missing(w.orders)) == 0 })

	for {
		w.until("empty queues and an empty outbox", w.empty)
		w.stop(last)
		if w.empty() { // the broker did not count unacknowledged messages
			return
		}
		last = w.start(last.build)
	}
}

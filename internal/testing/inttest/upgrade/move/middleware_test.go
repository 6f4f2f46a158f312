//go:build long

package move

import (
	"net/url"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The numbered steps come from "Move from Idempotent to Attach" and "Roll back" in docs/upgrading.md.
func TestAttachReplacesTheOldMiddlewareUnderTrafficAndIsRolledBack(t *testing.T) {
	w := newMiddlewareWorld(t)
	w.startReaders()

	t.Log("the old middleware poisons an order after its commit")
	w.poisonAfterCommit()

	old := w.startShop(w.old)
	uncopied := w.order("single") // the traffic repeats only plain orders
	stopTraffic := w.traffic()
	defer stopTraffic()
	w.awaitEffects(old, shop.Old, "stock", "invoice")

	t.Log("deploy")
	successor, old := w.deployOverCrash(old)
	w.wantMovedEventsSkipped(successor, uncopied)
	w.collectAndRedrive(1) // step 4
	w.auditPhase(successor, old)

	t.Log("roll back")
	beforeRestart := w.rollBack(successor)
	old = w.startShop(w.old) // step 5
	w.stop(beforeRestart)
	w.awaitEffects(old, shop.Old, handlers...)
	w.auditPhase(old, beforeRestart)

	t.Log("deploy again")
	successor = w.startShop(w.successor)
	w.awaitEffects(successor, shop.New, handlers...)
	w.stop(old)
	stopTraffic()
	w.auditPhase(successor, old)

	w.auditEnd(successor)
}

// poisonAfterCommit kills an old instance before it publishes. Another one gets the redelivery while its database is
// unavailable, so the order is both processed and poisoned, and its event is unsent.
func (w *middlewareWorld) poisonAfterCommit() {
	dying := w.startShop(w.old)
	w.stall(dying, shop.Reserved)

	address, err := url.Parse(w.dsn)
	testkit.Must(w.t, err)
	proxy := faultproxy.New(w.t, address.Host)
	address.Host = proxy.Addr()
	cutOff := w.startRouter(w.old, "middleware", address.String())
	proxy.Down()

	dying.Kill()
	cutOff.Until(w.t, "the order is poisoned", func() bool { return w.depth(poisonQueue) == 1 })
	cutOff.Kill()
}

// stall sends an order whose event to the topic the old instance commits, and never publishes. No other instance may run.
func (w *middlewareWorld) stall(old *process.Process, topic string) (order string) {
	order = w.order(topic)
	old.Until(w.t, "the commit of "+order, func() bool { return old.Out.Count("stalled "+order+".") > 0 })

	return order
}

// deployOverCrash follows step 3, during which old instances die and restart. It returns the only instance that is left, and
// the last old one.
func (w *middlewareWorld) deployOverCrash(old *process.Process) (successor, replaced *process.Process) {
	returned := w.stall(old, shop.Invoiced)
	published := w.stall(old, shop.Reserved)
	if n := w.count("sekali_consumers WHERE name = 'refund'"); n > 0 {
		w.t.Fatal("the idle handler is registered already")
	}

	successor = w.startShop(w.successor)
	w.awaitEffects(successor, shop.New, "stock", "invoice")

	w.beginRefunds()
	w.awaitEffects(old, shop.Old, "refund")
	w.awaitEffects(successor, shop.New, "refund")

	old.Kill()
	w.awaitReaders(successor, returned, published)

	for range 2 {
		old = w.startShop(w.old)
		w.awaitEffects(old, shop.Old, handlers...)
		w.stop(successor)
		successor = w.startShop(w.successor)
		w.awaitEffects(successor, shop.New, handlers...)
		w.stop(old)
	}

	return successor, old
}

// collectAndRedrive empties the poison queue, which must have the given number of messages, and redrives all letters.
func (w *middlewareWorld) collectAndRedrive(poisoned int) {
	w.t.Helper()
	if n := w.depth(poisonQueue); n != poisoned {
		w.t.Fatalf("%d messages are poisoned, want %d", n, poisoned)
	}

	w.mustRun("dlq", "collect", poisonQueue, "--until-empty", "--broker", w.url)
	w.change("dlq", "redrive", "--all", "--yes")
}

// rollBack returns to the old middleware with a dead letter in the database. It returns the old instance.
func (w *middlewareWorld) rollBack(last *process.Process) *process.Process {
	w.order("dead")
	w.awaitStatus("Left in shop: 0 retries, 1 letter")

	old := w.startShop(w.old) // step 1
	w.awaitEffects(old, shop.Old, handlers...)

	w.exec("DELETE FROM faults") // step 2
	w.collectAndRedrive(1)

	for { // steps 3 and 4
		w.awaitStatus(nothingLeft)
		w.stop(last)
		if w.count("sekali_queued")+w.count("sekali_outbox") == 0 {
			break
		}
		w.t.Log("the last instance has stored more")
		last = w.startShop(w.successor)
	}

	return old
}

package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
)

// books has the entries of all services, by order.
type books map[string]entries

// entries has the references of one order's entries, by kind.
type entries map[string][]string

func (e entries) has(kind string) bool { return len(e[kind]) > 0 }

func (d *drill) readBooks() books {
	all := books{}
	for _, id := range d.orders {
		all[id] = entries{}
	}
	for _, s := range d.deployments {
		for _, row := range s.db.direct("SELECT kind, id, ref FROM entries") {
			kind, e := row[0].(string), all[row[1].(string)]
			e[kind] = append(e[kind], row[2].(string))
		}
	}

	return all
}

// mistakes returns what is wrong with an order that the shop has. It reads only the books and the provider.
func (d *drill) mistakes(id string, now entries) (wrong []string) {
	expect := func(wanted bool, kinds ...string) {
		for _, kind := range kinds {
			if wanted && !now.has(kind) {
				wrong = append(wrong, "not "+kind)
			} else if !wanted && now.has(kind) {
				wrong = append(wrong, "wrongly "+kind)
			}
		}
	}

	before, billed := d.atLoss[id], !d.fails("invoiced", id)
	expect(billed, "invoiced", "reserved", "booked", "filed", "paid")
	expect(billed && d.shopConsumes, "shipped")
	if now.has("confirmed") || !before.has("confirmed") { // a lost confirmation may or may not have arrived
		expect(now.has("confirmed") && !d.fails("accepted", id), "accepted")
	}

	// An outage may delay a confirmation past its timer, but a timer that a kept message has cancelled must not fire.
	if billed && d.timer != noTimer {
		inTime := now.has("cancelled") || before.has("cancelled") && now.has("confirmed")
		expect(!inTime, "overdue")
		if !inTime || !before.has("overdue") { // a fine of the lost period stands
			expect(!inTime, "fined")
		}
	}

	if now.has("invoiced") && now.has("booked") && !slices.Contains(now["booked"], now["invoiced"][0]) {
		wrong = append(wrong, "booked with another invoice ID")
	}
	switch {
	case !now.has("payment"):
	case !d.provider.charged(id, 0):
		wrong = append(wrong, "not charged")
	case !slices.Contains(d.provider.ordersOf(now["payment"][0]), id):
		wrong = append(wrong, "charged with another payment ID")
	}

	return wrong
}

// ending is the class of a drill's result.
type ending string

const (
	recoveredRepeatable ending = "status 0, repeatable handlers"
	recoveredOthers     ending = "status 0, other handlers"
	recoveredWithLosses ending = "status 0, lost requests named"
	listedWrong         ending = "status 3, wrong or undecided orders listed"
	listedLosses        ending = "status 3, lost requests named"
	listedDoubts        ending = "status 3, right books"
)

var endings = []ending{
	recoveredRepeatable, recoveredOthers, recoveredWithLosses, listedWrong, listedLosses, listedDoubts,
}

// judge compares what recover has said with the books, after all has settled.
func (d *drill) judge() ending {
	if d.recoverErr != nil && !errors.Is(d.recoverErr, procedure.ErrUnfinished) {
		d.failf("recover fails: %v", d.recoverErr)
	}

	var lists []list
	for _, s := range d.deployments {
		lists = append(lists, d.readLists(s)...)
	}
	listed := d.events.ordersIn(d.report.problems...)
	for _, l := range lists {
		if d.report.pointsTo(l) {
			listed = append(listed, l.orders...)
		}
	}

	var wrong, lost bool
	now := d.readBooks()
	for _, id := range d.orders {
		d.checkOnce(id, now[id])
		lost = d.checkLost(id, now[id], slices.Contains(listed, id)) || lost
		wrong = d.checkKept(id, now[id], slices.Contains(listed, id), lists) || wrong
	}

	// A service with consumers cannot tell the events of a lost request from events that its handlers failed to repeat.
	mayDoubt := lost && (d.shopConsumes || d.restores("billing"))
	if d.recoverErr != nil && d.repeatable() && !mayDoubt {
		d.failf("needless doubt: the handlers are repeatable, and declare so")
	}

	switch {
	case wrong:
		return listedWrong
	case d.recoverErr != nil && lost:
		return listedLosses
	case d.recoverErr != nil:
		return listedDoubts
	case lost:
		return recoveredWithLosses
	case d.repeatable():
		return recoveredRepeatable
	default:
		return recoveredOthers
	}
}

// checkOnce accepts no second effect, listed or not. The provider checks its charges itself.
func (d *drill) checkOnce(id string, now entries) {
	for _, kind := range slices.Sorted(maps.Keys(now)) {
		if len(now[kind]) > 1 {
			d.failf("applied twice: %s is %s", id, kind)
		}
	}
}

// checkLost reports whether the shop has lost a request for an order. If another service has the request's effect, at
// least a warning must name the order.
func (d *drill) checkLost(id string, now entries, listed bool) bool {
	lost := func(kind string) bool { return d.atLoss[id].has(kind) && !now.has(kind) }
	hasEffect := lost("placed") && len(now) > 0 || lost("confirmed") && now.has("accepted")
	if hasEffect && !listed && !slices.Contains(d.events.ordersIn(d.report.warnings...), id) {
		d.failf("lost request not named: %s has only %v", id, slices.Sorted(maps.Keys(now)))
	}

	return lost("placed") || lost("confirmed")
}

// checkKept reports whether an order that the shop has is wrong or undecided. Then recover must have listed it.
func (d *drill) checkKept(id string, now entries, listed bool, lists []list) bool {
	if !now.has("placed") {
		return false
	}

	wrong := d.mistakes(id, now)
	for _, l := range lists {
		if slices.Contains(l.orders, id) && (l.undecided || len(wrong) > 0) {
			wrong = append(wrong, fmt.Sprintf("in %s's %s", l.service, l.name))
		}
	}

	switch {
	case len(wrong) == 0:
		return false
	case d.recoverErr == nil:
		d.failf("false success: %s is %s", id, strings.Join(wrong, ", "))
	case !listed:
		d.failf("not listed: %s is %s", id, strings.Join(wrong, ", "))
	}

	return true
}

// checkPayments judges the books after the operator's last step, when no list excuses a mistake.
func (d *drill) checkPayments() {
	now := d.readBooks()
	for _, id := range d.orders {
		e := now[id]
		d.checkOnce(id, e)

		switch charged := d.provider.charged(id, 0); {
		case !charged && (e.has("paid") || e.has("shipped")):
			d.failf("paid without its own charge: %s", id)
		case e.has("placed") && !d.fails("invoiced", id) && !e.has("paid"):
			d.failf("never paid: %s, charged %t", id, charged)
		}
	}

	for _, id := range d.newOrders {
		if wrong := d.mistakes(id, now[id]); len(wrong) > 0 && !d.keepsSequences {
			d.failf("new order %s is %s", id, strings.Join(wrong, ", "))
		}
	}
}

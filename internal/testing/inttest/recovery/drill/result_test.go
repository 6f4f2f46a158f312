//go:build long

package drill

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func (e event) at(service string) string { return fmt.Sprintf("%s %d %s", service, e.Order, e.What) }

// effectsIn returns those of each order, in the order in which they took place.
func effectsIn(t *testing.T, db *sql.DB) map[int][]string {
	all := map[int][]string{}
	for _, row := range selectAll(t, db, "SELECT ord, what FROM effects ORDER BY id") {
		order, err := strconv.Atoi(row[0].String)
		testkit.Must(t, err)
		all[order] = append(all[order], row[1].String)
	}

	return all
}

// consumerOf has the topics whose messages have an effect with their own body.
var consumerOf = map[string]string{
	"orders": "stock", "timeouts": "stock", "confirmed": "stock", "stock": "billing", "charged": "billing",
}

// unhandled returns the sent events that have had no effect and are not held. It knows nothing of claims and queues.
func (s *shop) unhandled() (all []string) {
	var sent [][]sql.NullString
	for _, n := range s.nodes {
		sent = append(sent, selectAll(s.t, n.db, "SELECT topic, event_id, payload FROM sekali_sent")...)
	}

	has := map[string]bool{}
	for name, n := range s.nodes {
		for _, row := range selectAll(s.t, n.db, "SELECT message_key FROM sekali_order_held") {
			has[row[0].String] = true
		}
		for _, effect := range effectsAt(s.t, name, n.db) {
			has[effect] = true
		}
	}

	for _, row := range sent {
		var e event
		testkit.Must(s.t, json.Unmarshal([]byte(row[2].String), &e))
		if to := consumerOf[row[0].String]; to != "" && !has[e.at(to)] && !has[row[1].String] {
			all = append(all, e.at(to))
		}
	}
	slices.Sort(all)

	return all
}

func effectsAt(t *testing.T, name string, db *sql.DB) (all []string) {
	for order, effects := range effectsIn(t, db) {
		for _, what := range effects {
			all = append(all, event{order, what}.at(name))
		}
	}

	return all
}

// wantMissing waits until sekali reconcile lists exactly these events. It must never list another one.
func (s *shop) wantMissing(want []string, args ...string) {
	s.t.Helper()
	if len(want) == 0 {
		s.t.Fatal("the disaster has lost nothing")
	}

	var got []string
	testkit.Poll(time.Minute, func() bool {
		got = s.missing(args...)
		return len(got) >= len(want) || len(except(got, want)) > 0
	})
	if !slices.Equal(got, want) {
		s.t.Errorf("reconcile lists %d of %d missing messages: wrongly %q, and not %q", len(got), len(want), except(got, want), except(want, got))
		s.sekali(append([]string{"reconcile", "--limit", "1"}, args...)...).wait()
	}
	s.t.Logf("%d messages are missing", len(want))
}

func except(all, others []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(e string) bool { return slices.Contains(others, e) })
}

// state changes with each effect, message, number and restore.
func (s *shop) state() (text string) {
	for _, name := range serviceNames {
		for _, table := range []string{"effects", "sekali_sent", "sekali_outbox", "processed_messages", "sekali_restores", "sekali_calls"} {
			text += fmt.Sprintf("%s %s: %d\n", name, table, s.count(name, table))
		}
		text += fmt.Sprintln(selectAll(s.t, s.nodes[name].db, "SELECT sum(last_number) FROM sekali_outbox_numbers"))
	}

	return text
}

// finish lets the traffic go on for a while, completes all orders, and checks the result.
func (s *shop) finish() {
	s.t.Helper()
	s.pass(closedAfter)
	s.pause()

	last := int(s.placed.Load())
	for tick := last + 1; tick <= last+closedAfter; tick++ {
		testkit.Must(s.t, post(s.nodes["orders"].url(), eventsAt(tick, last)))
	}

	var faults []string
	testkit.Poll(patience/2, func() bool { faults = s.faults(last); return len(faults) == 0 })
	if len(faults) > 0 {
		for name, n := range s.nodes {
			s.t.Logf("scheduled in %s: %v", name,
				selectAll(s.t, n.db, "SELECT name, topic, created_at, send_at, metadata, payload FROM sekali_outbox_later LIMIT 20"))
		}
		s.t.Fatalf("%d faults in %d orders, the first ones: %q", len(faults), last, faults[:min(len(faults), 20)])
	}
	if got := s.missing("--grace", "1ms"); len(got) > 0 {
		s.t.Errorf("after the recovery, these are missing: %q", got)
	}

	if faults = s.faults(last); len(faults) > 0 {
		s.t.Fatalf("late faults: %q", faults)
	}
	s.t.Logf("%d orders, %d commands", last, s.commands)
}

// faults is empty if all work is done, once and in order.
func (s *shop) faults(last int) (all []string) {
	for _, name := range serviceNames {
		for _, table := range []string{
			"sekali_outbox", "sekali_outbox_later", "sekali_outbox_aside", "sekali_order_held", "sekali_dead_letters",
			"sekali_queued", "sekali_calls WHERE state = 'uncertain'",
			"sekali_restores WHERE phase <> 'done' AND id = (SELECT max(id) FROM sekali_restores)",
		} {
			if n := s.count(name, table); n > 0 {
				all = append(all, fmt.Sprintf("%s has %d rows in %s", name, n, table))
			}
		}
	}

	stock, billing := effectsIn(s.t, s.nodes["stock"].db), effectsIn(s.t, s.nodes["billing"].db)
	for order := 1; order <= last; order++ {
		wantStock, wantBilling, charges := []string{"placed", "paid", "closed"}, []string{"reserved", "picked", "shipped"}, 1
		if abandoned(order) {
			wantStock, wantBilling, charges = []string{"placed", "expired"}, []string{"reserved", "expired"}, 0
			if s.server.stock == inLanesWithoutTimer {
				wantBilling = wantBilling[:1]
			}
		}

		// A note that only the second run makes comes after the events of the first one.
		inStock, notes := without(stock[order], "noted")
		early := slices.Index(inStock, "confirmed") < slices.Index(inStock, "paid") // no answer comes before its cause
		inStock, confirmations := without(inStock, "confirmed")
		inBilling, notesGot := without(billing[order], "noted")
		inBilling, answers := without(inBilling, "charged")
		if s.acceptedOvertakes {
			slices.Sort(inBilling)
			slices.Sort(wantBilling)
		}
		if !slices.Equal(inStock, wantStock) || !slices.Equal(inBilling, wantBilling) || notes > 1 || notesGot != notes ||
			early || confirmations != charges || answers != charges || s.provider.charged(order) != charges {
			all = append(all, fmt.Sprintf("order %d: stock %v, billing %v, %d charges",
				order, stock[order], billing[order], s.provider.charged(order)))
		}
	}

	return all
}

func without(all []string, what string) (rest []string, removed int) {
	rest = slices.DeleteFunc(slices.Clone(all), func(other string) bool { return other == what })
	return rest, len(all) - len(rest)
}

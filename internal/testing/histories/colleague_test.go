package histories

import (
	"fmt"
	"maps"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
)

// colleagues names the other one of the two operators.
var colleagues = map[string]string{"ada": "bob", "bob": "ada"}

// maxOpenPlans allows each operator one plan that waits for its confirmation. Postponed pages come on top.
const maxOpenPlans = 2

// meanwhile lets time pass between a plan and its confirmation. The service runs, and the other operator works, often
// on the same problem: that is the step same.
func (h *history) meanwhile(same func()) {
	h.tick()
	if h.settling || h.openPlans == maxOpenPlans || h.oneIn(4) {
		return
	}

	operator := h.note.Who
	h.stepf("meanwhile", "%s hesitates, and %s works", operator, colleagues[operator])
	h.openPlans++
	h.note.Who = colleagues[operator]

	for range h.random.IntN(3) {
		h.anyStep()
	}
	if !h.oneIn(3) {
		same()
	}
	if !h.oneIn(3) {
		h.runService()
	}
	if h.oneIn(2) {
		h.anyStep()
	}

	h.note.Who = operator
	h.openPlans--
	h.logf("%s confirms", operator)
}

// runService delivers about as many messages as are queued, while some faults come and go.
func (h *history) runService() {
	for _, e := range h.events {
		if e.fault == lostRequest { // the provider's trouble goes on, but a request may now reach it
			e.fault = pick(h, []fault{lostRequest, lostAnswer, lostAnswer})
		} else if h.oneIn(3) {
			e.fault = h.drawFault()
		}
		h.logf("event %s is now: %s", e.name, e.fault)
	}

	for range len(h.queue) {
		h.deliverAny()
	}
}

// snapshot has letters as they were at one moment, by ID.
type snapshot map[int64]*dlq.Letter

func (h *history) snapshot(f dlq.Filter) snapshot {
	all := make(snapshot)
	for l, err := range h.letters.Each(h.ctx(), f, dlq.OldestFirst) {
		h.must(err)
		all[l.ID] = l
	}
	return all
}

// confirmed runs an action that an operator has confirmed. It may take only letters that are still as they were shown.
// It returns how many it took.
func (h *history) confirmed(shown snapshot, action func()) (taken int) {
	everything := dlq.Filter{States: dlq.States()}
	before := h.snapshot(everything)
	h.tick()
	action()
	after := h.snapshot(everything)

	for _, id := range slices.Sorted(maps.Keys(before)) {
		if !isTaken(before[id], after[id]) {
			continue
		}

		taken++
		if shown[id] == nil {
			h.t.Fatalf("unshown letter: %s has made letter %d %s", h.note.Who, id, after[id].State)
		}
		if was, is := stateOf(shown[id]), stateOf(before[id]); was != is {
			h.t.Fatalf("unshown change: %s has made letter %d %s. It was shown as %s, but was %s",
				h.note.Who, id, after[id].State, was, is)
		}
		if after[id].State == dlq.Discarded {
			h.eventIn(h.get(id)).givenUp = true
		}
	}

	for id, l := range shown {
		if before[id] == nil || stateOf(l) != stateOf(before[id]) {
			h.counts["overtaken"]++
		}
	}
	return taken
}

// isTaken reports whether an action has worked on a letter. To absorb a copy of the letter does not count.
func isTaken(before, after *dlq.Letter) bool {
	hasAbsorbedCopy := after.Seen > before.Seen && after.State == before.State
	return stateOf(before) != stateOf(after) && !hasAbsorbedCopy
}

func stateOf(l *dlq.Letter) string {
	return fmt.Sprintf("%s since %s", l.State, l.ChangedAt.UTC().Format("15:04:05.000000"))
}

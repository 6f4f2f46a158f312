package gaps

import (
	"cmp"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
)

var isStopped = advice.Textf("it is stopped: see its first dead letter, and use %s",
	advice.OrderRelease.Flags("--stopped"))

// waitingGroup is what is known of a group that holds messages, is stopped, or waits for a discarded letter.
type waitingGroup struct {
	numbering.Position

	held      []heldNumber // by number
	discarded map[int64]bool
	open      []numbering.Place // the open letters of a stopped group
	// certain and doubtful are the lowest missing numbers whose messages exist, or may.
	certain, doubtful obstacle

	gaps     []span   // that are yet to be passed
	then     obstacle // stops it after those
	released bool
}

type heldNumber struct {
	number, counter int64
	digest          string
	elsewhere       bool // its producer is none of the given databases
	age             time.Duration
}

// span has the numbers from one up to, and without, another.
type span struct{ from, to int64 }

// obstacle says why a number is not passed. The zero value is none.
type obstacle struct {
	number int64
	text   advice.Text // is the same for many groups
	doubt  bool
}

func (o obstacle) in(s span) bool { return o.text != nil && o.number >= s.from && o.number < s.to }

// lacks reports whether a number is missing before a held one.
func (g *waitingGroup) lacks(n int64) bool {
	i, held := slices.BinarySearchFunc(g.held, n, func(h heldNumber, n int64) int { return cmp.Compare(h.number, n) })
	return n >= g.Next && !held && i < len(g.held)
}

// lacksFrom reports whether any number from next on is missing before a held one.
func (g *waitingGroup) lacksFrom(next int64) bool {
	for _, h := range g.held {
		if h.number > next {
			return true
		}
		next = max(next, h.number+1)
	}

	return false
}

// block notes an obstacle, if its number is missing.
func (g *waitingGroup) block(o obstacle) {
	first := &g.certain
	if o.doubt {
		first = &g.doubtful
	}
	if g.lacks(o.number) && (first.text == nil || o.number < first.number) {
		*first = o
	}
}

// counter returns that of the group, or of its first held message. It is 0 if neither has a name.
func (g *waitingGroup) counter() int64 {
	if g.Counter == 0 && len(g.held) > 0 {
		return g.held[0].counter
	}

	return g.Counter
}

// plan sets the gaps that a group may pass, and what stops it then.
func (r *release) plan(g *waitingGroup) {
	next := g.Next
	for i, h := range g.held {
		if gap := (span{next, h.number}); gap.from < gap.to {
			g.then = r.obstacle(g, gap, g.held[i:])
			if g.then.text != nil {
				return
			}
			g.gaps = append(g.gaps, gap)
		}
		next = max(next, h.number+1)
	}

	last := span{next, next} // or the group's next message would wait
	for g.discarded[last.to] {
		last.to++
	}
	if last.to > next {
		g.gaps = append(g.gaps, last)
	}
}

// obstacle says why a gap stays. behind are the held messages after it.
func (r *release) obstacle(g *waitingGroup, gap span, behind []heldNumber) obstacle {
	if g.certain.in(gap) {
		return g.certain
	}

	unexplained := gap.from
	for g.discarded[unexplained] {
		unexplained++
	}
	old := func(h heldNumber) bool { return h.age >= r.sel.MinAge }

	switch {
	case unexplained >= gap.to: // an operator has given them all up
		return obstacle{}
	case g.Idle < r.sel.MinAge || !slices.ContainsFunc(behind, old):
		return obstacle{number: unexplained, text: advice.Textf("the gap is young, and may close by itself: wait, "+
			"or use %s", advice.OrderRelease.Flags("--older-than"))}
	case r.broker.Dead > 0:
		return obstacle{number: unexplained, text: advice.Textf("a message %s", r.broker.CollectFirst())}
	case r.sel.Anyway:
		return obstacle{}
	case g.doubtful.in(gap):
		return g.doubtful
	}

	var doubt advice.Text
	switch {
	case g.Failed && unexplained == g.Next:
		doubt = advice.Prose("it has failed, and may wait for a retry or be an uncollected dead letter")
	case len(r.unknown) > 0:
		doubt = advice.Textf("it may be in a part that was not read: %s", r.unknown[0])
	case behind[0].elsewhere:
		doubt = advice.Prose("it may be unsent or kept at its producer, whose database is not given")
	case reordered(behind):
		doubt = advice.Prose("a held message has come again with a later number, so one between them may be the " +
			"missing one, and would run too late")
	case r.broker.Doubt() != nil:
		doubt = r.broker.Doubt()
	case r.broker.Waiting > 0:
		doubt = advice.Textf("it may be in the queue, which has %s", advice.Plural(r.broker.Waiting, "message"))
	default:
		return obstacle{}
	}

	return obstacle{unexplained, doubt, true}
}

// reordered reports whether a new message lies between two copies of another. After a producer's restore, that is how
// the rerun of a missing event looks.
func reordered(held []heldNumber) bool {
	first := make(map[string]int, len(held))
	newest := 0
	for i, h := range held {
		at, again := first[h.digest]
		switch {
		case !again:
			first[h.digest] = i
			newest = i
		case at < newest:
			return true
		}
	}

	return false
}

// resumeAt returns the number at which a stopped group gets all of its letters once and in order.
func (r *release) resumeAt(g *waitingGroup) (next int64, why obstacle) {
	byHand := func(n int64, text string) (int64, obstacle) {
		return 0, obstacle{number: n, text: advice.Textf("it is stopped, and %s: resume it with %s",
			text, advice.OrderStart)}
	}
	switch {
	case !r.sel.Stopped:
		return 0, obstacle{number: g.Next, text: isStopped}
	case r.broker.Dead > 0:
		return 0, obstacle{number: g.Next, text: advice.Textf("a message %s", r.broker.CollectFirst())}
	}

	places := slices.Clone(g.open)
	for _, h := range g.held {
		places = append(places, numbering.Place{Number: h.number, Counter: h.counter})
	}

	next = g.Next
	counter := int64(0)
	taken := make(map[int64]bool)
	for _, p := range places {
		switch {
		case p.Number < r.First:
			return byHand(p.Number, "it got a 0 too late")
		case numbering.Differ(p.Counter, counter):
			return byHand(p.Number, "its messages are of two counters")
		case taken[p.Number]:
			return byHand(p.Number, "two of its messages have one number")
		}
		next = min(next, p.Number)
		counter = cmp.Or(counter, p.Counter)
		taken[p.Number] = true
	}

	if counter != 0 && counter != g.Counter { // the new counter has its own beginning
		next = r.First
	}

	return next, obstacle{}
}

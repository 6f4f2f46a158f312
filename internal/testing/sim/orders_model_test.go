package sim

import (
	"slices"
	"strings"
	"testing"
)

// orderEvent is one of the four events of an order. The order is its lane.
type orderEvent struct {
	Order string    `json:"order"`
	Kind  eventKind `json:"kind"`
	Card  card      `json:"card,omitempty"` // of a payment
}

type eventKind string

const (
	orderPlaced    eventKind = "placed"
	orderAddressed eventKind = "addressed"
	orderPaid      eventKind = "paid"
	orderShipped   eventKind = "shipped"
)

var eventKinds = []eventKind{orderPlaced, orderAddressed, orderPaid, orderShipped}

// card says how the payment of an order ends.
type card string

const (
	accepted card = "accepted"
	declined card = "declined" // the handler returns a permanent error
	broken   card = "broken"   // the handler always fails
	missing  card = "missing"  // the payment is never sent
)

// The entries of an order's journal, besides the kinds of its events.
const (
	cancelledEntry = "cancelled" // by a failure handler
	auditPrefix    = "audit-"    // and the kind of an event
)

func (e orderEvent) id() string { return e.Order + "-" + string(e.Kind) }

// isEarly reports whether the handler returns NotYet for an order with this journal.
func (e orderEvent) isEarly(journal []string) bool {
	switch e.Kind {
	case orderPlaced:
		return false
	case orderShipped:
		return !slices.Contains(journal, string(orderPaid)) && !slices.Contains(journal, cancelledEntry)
	default:
		return !slices.Contains(journal, string(orderPlaced))
	}
}

// audit says whether a handler of all events runs, too, and when.
type audit string

const (
	noAudit    audit = "none"
	auditFirst audit = "first"
	auditLast  audit = "last"
)

// entries returns what the handlers of an event commit together. The audit skips addresses.
func (a audit) entries(e orderEvent, own string) []string {
	switch {
	case a == noAudit, e.Kind == orderAddressed:
		return []string{own}
	case a == auditFirst:
		return []string{auditPrefix + string(e.Kind), own}
	}

	return []string{own, auditPrefix + string(e.Kind)}
}

// modelJournal applies the events of one order as NotYet promises: after each commit, the oldest event that is not early runs
// next. The first result is the journal until an event that stays early is given up, and the second is the final one.
func modelJournal(arrivals []orderEvent, a audit) (prompt, final []string) {
	var pending []orderEvent
	isReady := func(e orderEvent) bool { return !e.isEarly(prompt) }

	for _, e := range arrivals {
		pending = append(pending, e)
		for i := slices.IndexFunc(pending, isReady); i >= 0; i = slices.IndexFunc(pending, isReady) {
			own := string(pending[i].Kind)
			if pending[i].Card == declined || pending[i].Card == broken {
				own = cancelledEntry
			}
			prompt = append(prompt, a.entries(pending[i], own)...)
			pending = slices.Delete(pending, i, i+1)
		}
	}

	final = slices.Clone(prompt)
	for _, e := range pending {
		final = append(final, a.entries(e, cancelledEntry)...)
	}

	return prompt, final
}

func TestTheModelOfAnOrderLetsEarlyEventsWait(t *testing.T) {
	for _, c := range []struct {
		arrivals string
		card     card
		audit    audit
		want     string
	}{
		{"placed paid shipped addressed", accepted, noAudit, "placed paid shipped addressed"},
		{"shipped paid addressed placed", accepted, noAudit, "placed paid shipped addressed"},
		{"addressed shipped placed paid", declined, noAudit, "placed addressed cancelled shipped"},
		{"shipped placed addressed", missing, auditLast, "placed audit-placed addressed cancelled audit-shipped"},
	} {
		var arrivals []orderEvent
		for kind := range strings.FieldsSeq(c.arrivals) {
			e := orderEvent{Kind: eventKind(kind)}
			if e.Kind == orderPaid {
				e.Card = c.card
			}
			arrivals = append(arrivals, e)
		}

		if _, final := modelJournal(arrivals, c.audit); strings.Join(final, " ") != c.want {
			t.Errorf("%s gives %q, want %s", c.arrivals, final, c.want)
		}
	}
}

package audit

import (
	"fmt"
	"strings"
)

// The ordering of a consumer is recorded in the audit log. Its key rule has no room for it, because older releases
// compare that text. The detail is an Ordering, or OrderingOff.
const (
	ActionFirstOrdering = "first-ordering" // by the first instance that starts
	ActionOrdering      = "ordering"       // by an operator
)

// OrderingOff is the detail for a consumer that is not ordered.
const OrderingOff = "off"

const orderingPrefix = "group "

// Ordering has the key rules that read the group and the number of a message.
type Ordering struct{ Group, Number string }

// Detail returns the detail of the ordering's entry. Readers compare whole details.
func (o Ordering) Detail() string { return orderingPrefix + o.Group + "; number " + o.Number }

// IsOrdering reports whether a detail describes an Ordering.
func IsOrdering(detail string) bool { return strings.HasPrefix(detail, orderingPrefix) }

// The actions on an ordered group. The detail is an Advance, except for ActionOrderErase.
const (
	OrderActionPrefix = "order-"

	ActionOrderStart   = OrderActionPrefix + "start"
	ActionOrderSkip    = OrderActionPrefix + "skip"
	ActionOrderRelease = OrderActionPrefix + "release"
	ActionOrderErase   = OrderActionPrefix + "erase"
)

const advanceFormat = "next number %d -> %d"

// Advance is a change of a group's next number. It tells skipped numbers from used ones.
type Advance struct{ From, To int64 }

// Detail returns the detail of the advance's entry.
func (a Advance) Detail() string { return fmt.Sprintf(advanceFormat, a.From, a.To) }

// ParseAdvance reads a detail. ok is false if the detail describes no Advance.
func ParseAdvance(detail string) (a Advance, ok bool) {
	_, err := fmt.Sscanf(detail, advanceFormat, &a.From, &a.To)
	return a, err == nil
}

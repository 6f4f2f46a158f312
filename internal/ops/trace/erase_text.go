package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// namedTimers is how many of the erased timers are named.
const namedTimers = 3

// storedKinds divides Erased.Unsent, which counts all rows of an outbox and of its queues, into the kinds that the other
// commands show.
type storedKinds struct {
	timers      []string // their event IDs
	retries     int64    // with the later messages of their lanes, as in "retries list"
	uncollected int64    // dead letters
	unsent      int64    // they wait for the relay, or are set aside
}

func (k *storedKinds) add(u Unsent) {
	switch {
	case u.IsTimer():
		k.timers = append(k.timers, cmp.Or(u.EventID, "no ID"))
	case u.DeadLetter() != nil:
		k.uncollected++
	case u.Behind || u.IsReceived():
		k.retries++
	default:
		k.unsent++
	}
}

func (k *storedKinds) merge(other storedKinds) {
	k.timers = slices.Concat(k.timers, other.timers)
	k.retries += other.retries
	k.uncollected += other.uncollected
	k.unsent += other.unsent
}

func (k *storedKinds) total() int64 {
	return int64(len(k.timers)) + k.retries + k.uncollected + k.unsent
}

// String lists the kinds of messages of which there are any, such as "2 dead letters, 1 timer (review-4711)".
func (e Erased) String() string {
	var parts []string
	add := func(n int64, noun string) {
		if n > 0 {
			parts = append(parts, advice.Plural(n, noun))
		}
	}

	add(e.Letters, "dead letter")
	add(e.kinds.uncollected, "uncollected dead letter")
	if timers := e.kinds.timers; len(timers) > 0 {
		names := strings.Join(timers[:min(len(timers), namedTimers)], ", ")
		if len(timers) > namedTimers {
			names += ", ..."
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", advice.Plural(len(timers), "timer"), names))
	}
	if e.kinds.retries > 0 {
		parts = append(parts, advice.Plural(e.kinds.retries, "message")+" from the list of retries")
	}
	add(e.kinds.unsent, "unsent message")
	add(e.Unsent-e.kinds.total(), "stored message") // their kinds are not known, see Erased.erase
	add(e.Sent, "sent message")
	add(e.Held, "held message")
	add(e.Responses, "stored response")
	if e.Lanes > 0 {
		parts = append(parts, "the lane of "+advice.Plural(e.Lanes, "claim"))
	}

	return cmp.Or(strings.Join(parts, ", "), "no message")
}

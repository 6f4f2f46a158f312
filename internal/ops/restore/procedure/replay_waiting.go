package procedure

import (
	"cmp"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// addressed is a message for one consumer.
type addressed struct {
	*reconcile.Kept

	to *target
	// outbox is the restored database whose outbox has the message. It is nil for the kept messages of the streams.
	outbox *database
	// due is the time that the replay must reach before it sends the message.
	due time.Time
	// causes are the claims that have led to the message, without the message's own claim.
	causes wire.Lineage
	// keyLane is what the rule of a consumer with key lanes finds in the message.
	keyLane string
	// depth is at most the number of handlers between a window and this follow-up.
	depth int
}

func address(m *reconcile.Kept, to *target) addressed {
	a := addressed{Kept: m, to: to, due: m.LocalAt, keyLane: to.KeyLaneOf(m)}
	a.causes = slices.DeleteFunc(wire.LineageOf(m.Message.Metadata.Get), a.claims)

	return a
}

// claims reports whether a cause is the message's own claim.
func (m addressed) claims(c wire.Cause) bool {
	return slices.Contains(m.to.Names, c.Consumer) && wire.SameKey(c.Key, m.Key)
}

// lane returns "" if the message may run beside any other.
func (m addressed) lane() string {
	switch {
	case m.to.serial:
		return "unknown"
	case m.to.lanes != nil:
		return "key " + m.keyLane
	}

	return m.Message.Metadata[wire.HeaderSendKey]
}

// follows reports whether m must stay behind a waiting message, whatever the clocks of their producers say.
func (m addressed) follows(other addressed) bool {
	return m.outbox == other.outbox || slices.ContainsFunc(m.causes, other.claims)
}

// enqueue puts a message before the waiting ones that are due later, which would block its lane. It stays behind all
// messages that it follows, and behind those that are due by the time that the replay has reached.
func enqueue(waiting []addressed, m addressed, reached time.Time) []addressed {
	at := len(waiting)
	for at > 0 && !m.follows(waiting[at-1]) {
		at--
	}

	due := times.Later(m.due, reached)
	for at < len(waiting) && !waiting[at].due.After(due) {
		at++
	}

	return slices.Insert(waiting, at, m)
}

// chooseReady decides which of the waiting messages may run together now. A message keeps waiting if:
//   - an earlier one has its record key, or may have its lane, because a lane runs one message at a time;
//   - a ready one has its key, because they would race for the claim, and a former conflict could win;
//   - its consumer gets a full page already;
//   - it is due after the time that the replay has reached; or
//   - the claim of one of its causes is still expected.
func chooseReady(waiting []addressed, reached time.Time, expected func(wire.Cause) bool) (ready, rest []addressed) {
	type keyAt struct {
		to  *target
		key string
	}
	seenLanes := make(map[keyAt]bool)
	readyKeys := make(map[keyAt]bool)
	counts := make(map[*target]int)

	for _, m := range waiting {
		lane := keyAt{m.to, m.lane()}
		behindInLane := lane.key != "" && seenLanes[lane]
		seenLanes[lane] = true

		key := keyAt{m.to, cmp.Or(m.Key, m.EventID())} // the key of a func is not known yet
		full := counts[m.to] == reconcile.PageRows
		if behindInLane || readyKeys[key] || full || m.due.After(reached) || slices.ContainsFunc(m.causes, expected) {
			rest = append(rest, m)
			continue
		}

		readyKeys[key] = true
		counts[m.to]++
		ready = append(ready, m)
	}

	return ready, rest
}

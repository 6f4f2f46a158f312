package procedure

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// examined is a receiver with what the step compare has read about it.
type examined struct {
	*receiver

	lost  reconcile.Lost
	queue reconcile.QueueStatus
	// drained says that it has taken all events of the lost period from its queue.
	drained bool
	// intact says that its database was not restored, so its claims show which events it has processed.
	intact bool
	// repeats is read only for a receiver that is intact or may have a newer backup.
	repeats repeats
}

// isProtected reports whether events are withheld for the sake of a receiver. A restored receiver needs that only while
// its backup may have an event under another ID.
func (r examined) isProtected(c Config) bool {
	return r.intact || r.mayHaveNewerBackup(c) && newerBackupOf(r, c).atRisk()
}

// mayHaveUnderOtherID decides whether a protected receiver may have an event although it does not know the event's key.
// Nothing proves the opposite while its queue has not drained, or if its claims cannot be listed. With --skip compare, the
// operator accepts both.
func mayHaveUnderOtherID(r examined, c Config) bool {
	if len(r.lost.Events) > 0 || r.repeats.reusedKey {
		return true
	}

	unproven := !r.drained || r.lost.Unlisted != nil
	return unproven && !c.skips(stepCompare)
}

// knowsKey reports whether a consumer has received an event with the same key, so that another copy doubles nothing.
func knowsKey(m *reconcile.Kept) bool {
	return m.State.Accounted() && m.State != reconcile.Expired || m.Failed
}

// evidence is what the protected receivers' tables show about one withheld event.
type evidence struct {
	// unknownTo counts the receivers that do not know its key.
	unknownTo int
	// atRisk names the receivers among these that may have the event under another ID.
	atRisk []string
	// sameContent has the key of a lost event with the same content, for each receiver at risk that has one.
	sameContent []string
}

// allHaveContent reports whether no receiver would miss the event, if equal content means the same event.
func (e evidence) allHaveContent() bool { return len(e.sameContent) == e.unknownTo }

// action is what happens to a withheld event.
type action string

const (
	sendEvent    action = "send"
	discardEvent action = "discard"
	keepWithheld action = "keep"
)

// decideEvent decides a withheld event. matchContent says that the operator has given --match-content for its topic.
func decideEvent(e evidence, matchContent bool) action {
	switch {
	case len(e.atRisk) == 0:
		return sendEvent
	case matchContent && e.allHaveContent():
		return discardEvent
	default:
		return keepWithheld
	}
}

// guardedTopic has the facts about a topic in which a relay withholds repeated events.
type guardedTopic struct {
	name string
	// hasUndecided says that some of its events stay withheld.
	hasUndecided bool
	// resumed says that its producer is no longer on hold, and timersLeft that it has timers of the lost period to fire.
	resumed, timersLeft bool
}

// needsGuard decides whether the relay must go on withholding the repeated events of a topic.
func needsGuard(topic guardedTopic, protected []examined, c Config) bool {
	switch {
	case topic.hasUndecided:
		return true
	case topic.resumed && c.skips(stepLost): // the operator has accepted the lost events
		return false
	}

	moreWorkComes := !topic.resumed || topic.timersLeft || c.skips(stepCatchUp) // which also skips the wait for that work

	return slices.ContainsFunc(protected, func(r examined) bool {
		hasLostEvents := len(r.lost.Events) > 0 && !r.guessed
		return r.MayRead(topic.name) && mayHaveUnderOtherID(r, c) && (hasLostEvents || moreWorkComes)
	})
}

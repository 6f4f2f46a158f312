// Package audit encodes the entries of the audit log that Sekali reads back as state. Other releases read and write the
// same entries, so an encoding never changes.
package audit

import (
	"strings"
	"time"
)

// The actions that a replay and a recovery record for a consumer. Only ActionKeyRuleTimes has state in its detail. Of
// the other entries, only the time is read back.
const (
	ActionReplay       = "replay"
	ActionReread       = "reread"
	ActionReplayEnd    = "replay-end"
	ActionReplayCopies = "replay-copies"
	ActionKeyRuleTimes = "key-rule-times"
)

// ActionOvertaken records that a recovery went on without a failed message. Its key is the ID of the event.
const ActionOvertaken = "replay-overtaken"

// The decisions about withheld events have no consumer. The key is an event's ID, or the key of the claim that it repeats.
const (
	ActionOutboxDiscard = "outbox discard"
	ActionMatched       = "recover-match"
)

// ActionStableReference records that an operator has declared the reference of a consumer's calls stable.
const ActionStableReference = "stable-reference"

// KeyRuleTimes are the times at which a consumer's key rule was first changed. An operator declares them after a
// restore.
type KeyRuleTimes []time.Time

// Detail returns the detail of an ActionKeyRuleTimes entry.
func (times KeyRuleTimes) Detail() string {
	texts := make([]string, len(times))
	for i, t := range times {
		texts[i] = t.UTC().Format(time.RFC3339Nano)
	}

	return strings.Join(texts, " ")
}

// ParseKeyRuleTimes reads the detail of an ActionKeyRuleTimes entry. It skips words that are not times.
func ParseKeyRuleTimes(detail string) (times KeyRuleTimes) {
	for word := range strings.FieldsSeq(detail) {
		if t, err := time.Parse(time.RFC3339Nano, word); err == nil {
			times = append(times, t)
		}
	}

	return times
}

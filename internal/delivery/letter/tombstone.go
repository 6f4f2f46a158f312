package letter

import (
	"cmp"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// IsTombstone reports whether a message is a Kafka record that deletes its record key.
func IsTombstone(m inbox.Message) bool {
	return headerText(m, wire.RecordTombstone) != "" && len(m.Body()) == 0
}

// MayBeEmptyEvent reports whether a message is a Kafka record that can be a tombstone or an event without data. The
// CloudEvents SDK for Java sends such an event with a null value.
func MayBeEmptyEvent(m inbox.Message) bool {
	return headerText(m, wire.RecordNull) != "" && len(m.Body()) == 0
}

// IsEmptyEvent reports whether the consumer with this rule takes a record with a null value for an event.
func IsEmptyEvent(rule inbox.Key, m inbox.Message) bool {
	typed, ok := rule.(TypedRule)
	if !ok || !MayBeEmptyEvent(m) {
		return false
	}
	_, declared := typed.EmptyEvent(m)

	return declared
}

// tombstoneKey returns a key apart from the keys of events, because a tombstone may have the headers of the record that
// it deletes.
func tombstoneKey(rule inbox.Key, m inbox.Message) inbox.Reading {
	plain := plainTombstoneKey(m)
	if headerText(m, "event_id") != "" {
		return inbox.Reading{Key: plain}
	}

	id := cmp.Or(headerKey(registryrow.ParseKeyRule(rule.String()).Rule, m), headerKey("cloudevents", m))
	if id == "" {
		return inbox.Reading{Key: plain}
	}

	return inbox.Reading{Key: inbox.FrameKey("tombstone", headerText(m, wire.RecordKey), "id", id), Alias: plain}
}

// plainTombstoneKey needs no rule. Earlier releases claim it for every record with a null value, so it is the alias of
// any other key. The time keeps the offsets of a re-created topic apart.
func plainTombstoneKey(m inbox.Message) string {
	position := headerText(m, wire.RecordPartition) + "/" + headerText(m, wire.RecordOffset) + "/" +
		headerText(m, wire.RecordTime)

	return inbox.FrameKey("tombstone", headerText(m, wire.RecordKey), cmp.Or(headerText(m, "event_id"), position))
}

// headerKey returns the key that a rule finds in the headers, or "". A rule with a func finds none: it may need a body.
func headerKey(ruleText string, m inbox.Message) string {
	rule, err := inbox.ParseKey(ruleText)
	if err != nil {
		return ""
	}
	found, _ := inbox.ReadKey(rule, headersOnly{m})

	return found.Key
}

// headersOnly hides the message ID: a Kafka record has none, but its stored copy may get one.
type headersOnly struct{ inbox.Message }

var _ identity.HeaderLister = headersOnly{}

func (headersOnly) MessageID() string { return "" }

func (h headersOnly) HeaderNames(want string, match identity.HeaderMatch) []string {
	if lister, ok := h.Message.(identity.HeaderLister); ok {
		return lister.HeaderNames(want, match)
	}

	return nil
}

package letter

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// IsTombstone reports whether a message is a Kafka record that deletes its record key.
func IsTombstone(m inbox.Message) bool {
	return headerText(m, wire.RecordTombstone) != "" && len(m.Body()) == 0
}

// ReadKey is inbox.ReadKey for the idempotency key of a consumer. No rule applies to a tombstone: it has no body, and
// may have the headers of the record that it deletes. Its time keeps the offsets of a re-created topic apart.
func ReadKey(rule inbox.Key, m inbox.Message) (inbox.Reading, error) {
	if IsTombstone(m) {
		position := headerText(m, wire.RecordPartition) + "/" + headerText(m, wire.RecordOffset) + "/" +
			headerText(m, wire.RecordTime)
		id := cmp.Or(headerText(m, "event_id"), position)

		return inbox.Reading{Key: inbox.FrameKey("tombstone", headerText(m, wire.RecordKey), id)}, nil
	}

	found, err := inbox.ReadKey(rule, m)
	if errors.Is(err, inbox.ErrNoKey) && headerText(m, wire.RecordOffset) != "" &&
		registryrow.ParseKeyRule(rule.String()).Rule == inbox.DefaultKey.String() {
		err = fmt.Errorf(`%w, as with the rule "json:/id" in Options.Key`, err) // errorkind keeps a quoted rule
	}

	return found, err
}

func headerText(m inbox.Message, name string) string {
	value, _ := m.Header(name)
	text, _ := Text(value)

	return text
}

// HoldsTopicError is the failure of an event that the later events of its topic must not overtake.
type HoldsTopicError struct{ Err error }

func (e HoldsTopicError) Error() string { return e.Err.Error() }
func (e HoldsTopicError) Unwrap() error { return e.Err }

// HoldsTopic reports whether err wraps a HoldsTopicError.
func HoldsTopic(err error) bool {
	_, holds := errors.AsType[HoldsTopicError](err)
	return holds
}

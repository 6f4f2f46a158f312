package letter

import (
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ReadKey is inbox.ReadKey for the idempotency key of a consumer, which may get Kafka records with a null value.
func ReadKey(rule inbox.Key, m inbox.Message) (inbox.Reading, error) {
	if IsTombstone(m) && !IsEmptyEvent(rule, m) {
		return tombstoneKey(rule, m), nil
	}

	found, err := inbox.ReadKey(rule, m)
	if errors.Is(err, inbox.ErrNoKey) { // only then, because stored claims have the keys that the rule finds without this ID
		if withID, ok := withPropertyID(m); ok {
			found, err = inbox.ReadKey(rule, withID)
		}
	}
	if err == nil && MayBeEmptyEvent(m) {
		found.Alias = plainTombstoneKey(m)
	}
	if errors.Is(err, inbox.ErrNoKey) && headerText(m, wire.RecordOffset) != "" &&
		registryrow.ParseKeyRule(rule.String()).Rule == inbox.DefaultKey.String() {
		err = fmt.Errorf(`%w, as with the rule "json:/id" in Options.Key`, err) // errorkind keeps a quoted rule
	}
	if errors.Is(err, inbox.ErrNoKey) {
		err = identity.ExplainFraming(err, m.Body())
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

// HeldBehind returns the result of a message that is not sent, because it would overtake one that failed with earlier.
func HeldBehind(earlier error) error {
	if broker.ResultOf(earlier) != broker.NotSent {
		earlier = broker.NotSent.Errorf("an earlier message failed: %s", earlier.Error())
	}
	if HoldsTopic(earlier) {
		return earlier
	}

	return HoldsTopicError{Err: earlier}
}

// HoldsTopic reports whether err wraps a HoldsTopicError.
func HoldsTopic(err error) bool {
	_, holds := errors.AsType[HoldsTopicError](err)
	return holds
}

package trace

// A missing claim alone leaves open whether a message was processed. The verdict of a dead letter knows more, such as
// when the message first failed, so one explanation must not say "not known" beside "not processed yet".

import (
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// DecidingLetter returns the dead letter with the key whose verdict says whether the consumer of a missing claim has
// processed the message. It is nil if there is none.
func (e *Explanation) DecidingLetter(c Claim) *Letter {
	at := slices.IndexFunc(e.Letters, func(l Letter) bool {
		isOwn := wire.IsKey(l.Key, e.Chain) && l.Consumer == c.Claim.Consumer
		return isOwn && l.Proves() && (l.Verdict == dlq.New || l.Verdict == dlq.Processed)
	})
	if c.Found || at < 0 {
		return nil
	}

	return &e.Letters[at]
}

// Decided reports whether it is known for any consumer whether it has processed the message.
func (e *Explanation) Decided() bool {
	return slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found || e.DecidingLetter(c) != nil })
}

// NamesOthers reports that the typed text has led only to messages with other keys, as the name of a lane or the number
// in a body does. Its own missing claims then say nothing about those messages.
func (e *Explanation) NamesOthers() bool {
	isKey := func(key string) bool { return key == e.Chain || wire.IsKey(key, e.Chain) }
	hasOwn := slices.ContainsFunc(e.Claims, func(c Claim) bool { return c.Found }) ||
		slices.ContainsFunc(e.Journey.keys(), func(key string) bool { return isKey(key) && len(e.Journey.find(key).Facts) > 0 }) ||
		len(e.Calls)+len(e.Actions) > 0

	return !hasOwn && (e.Known() || len(e.Search.Words)+len(e.History) > 0)
}

// NoKeyNote keeps the lack of claims from reading as "never processed", if no message is known to have the typed text as its
// key. An order number that is no lane has no claim even after all messages of the order were processed. It is empty otherwise, and
// beside a History, which has its own note.
func (e *Explanation) NoKeyNote() string {
	if len(e.Claims) == 0 || len(e.History) > 0 || e.Known() && !e.NamesOthers() {
		return ""
	}

	return "Messages that contain this text may still have been processed: a processed message is found only by its " +
		"idempotency key, its lane, or a part of a key that join or KeyBy has made."
}

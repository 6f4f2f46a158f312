package wire

import (
	"encoding/hex"
	"net/url"
	"time"
)

// The metadata that Watermill's PoisonQueue adds to a message.
const (
	PoisonReason     = "reason_poisoned"
	PoisonTopic      = "topic_poisoned"
	PoisonHandler    = "handler_poisoned"
	PoisonSubscriber = "subscriber_poisoned"
)

// HeaderPoisonedRun is on the copy that an application's PoisonQueue publishes. The application also stores the message as a
// dead letter, so a collector needs this header to recognise the copy. Its value is a PoisonedRun.
const HeaderPoisonedRun = Prefix + "poisoned-run"

// PoisonedRun is the last failed run of a poisoned message.
type PoisonedRun struct {
	Consumer string
	// Handler is the PoisonHandler of the copy. It tells the copy from a requeued message that another handler has poisoned.
	// If it is empty, the run counts for any handler.
	Handler string
	// Key is in stored form. It is empty if the message has run without a claim.
	Key         string
	Fingerprint []byte
	// ClaimedAt is when the run inserted its claim, by the clock of the database. The dead letter has the same time.
	ClaimedAt time.Time
}

// String returns the stored form, which is a URL query.
func (r PoisonedRun) String() string {
	return url.Values{
		"consumer": {r.Consumer}, "key": {r.Key}, "fingerprint": {hex.EncodeToString(r.Fingerprint)},
		"claimed": {r.ClaimedAt.UTC().Format(time.RFC3339Nano)}, "handler": {r.Handler},
	}.Encode()
}

// ParsePoisonedRun is the reverse of String. ok is false for a missing or damaged header.
func ParsePoisonedRun(header string) (r PoisonedRun, ok bool) {
	values, queryErr := url.ParseQuery(header)
	fingerprint, hexErr := hex.DecodeString(values.Get("fingerprint"))
	claimedAt, timeErr := time.Parse(time.RFC3339Nano, values.Get("claimed"))
	if queryErr != nil || hexErr != nil || timeErr != nil || values.Get("consumer") == "" {
		return PoisonedRun{}, false
	}

	return PoisonedRun{
		Consumer: values.Get("consumer"), Handler: values.Get("handler"), Key: values.Get("key"),
		Fingerprint: fingerprint, ClaimedAt: claimedAt,
	}, true
}

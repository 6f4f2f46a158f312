// Package outboxrow reads a message as the outbox tables and sekali_sent store it. All texts are percent-encoded, so they
// are the same in every database, whatever bytes they have.
package outboxrow

import (
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Metadata that stays in the row, as wire.MetadataKeep does. An older relay leaves its removal to the marshaler.
const (
	// NilPayload marks a row whose payload is nil, not empty. On Kafka, that is a tombstone.
	NilPayload = wire.Prefix + "nil-payload"
	// RetryKey is the key of a delayed retry.
	RetryKey = wire.Prefix + "retry-key"
	// Service wrote the row.
	Service = wire.Prefix + "service"
	// Route is a hash of the destination that the writer's relay would choose.
	Route = wire.Prefix + "route"
	// Drops says what the writer wants if no queue is bound, see Unroutable. It is absent if that is not known.
	Drops = wire.Prefix + "unroutable"
	// Direct marks a replayed or deferred message, see letter.Resend.
	Direct = wire.Prefix + "direct"
	// Deferred marks a message that arrived during a recovery. If it came from RabbitMQ, the value has its delivery.
	Deferred = wire.Prefix + "deferred"
	// Typed has the AMQP delivery of a row of sekali_queued, encoded as in Deferred. Its ending makes every release mask
	// it, because a header may have credentials.
	Typed = wire.Prefix + "delivery-secret"
	// Parts has the digest and the size of a payload that a row of sekali_queued keeps in parts.
	Parts = wire.Prefix + "parts"
	// WasWithheld marks a row that a relay has set aside with WithheldReason.
	WasWithheld = wire.Prefix + "withheld"
)

// Message returns the message of a row as it is sent, and all metadata of the row.
func Message(eventID, uuid, metadata string, payload []byte) (msg *message.Message, stored url.Values) {
	stored, _ = url.ParseQuery(metadata) // without what someone wrote by hand and did not encode
	msg = &message.Message{UUID: Decode(uuid), Metadata: make(message.Metadata, len(stored)+1), Payload: payload}
	for name := range stored {
		switch name {
		case NilPayload, RetryKey, Service, Route, Drops, Direct, Deferred, Typed, Parts, WasWithheld, wire.MetadataKeep:
		default:
			msg.Metadata.Set(name, stored.Get(name))
		}
	}
	if eventID != "" { // a delayed retry may have none
		msg.Metadata.Set("event_id", Decode(eventID))
	}

	if len(payload) == 0 {
		msg.Payload = []byte{}
		if stored.Has(NilPayload) {
			msg.Payload = nil
		}
	}

	return msg, stored
}

// Decode returns a text that is not encoded as it is: a row that someone wrote by hand must not stop the others.
func Decode(text string) string {
	if decoded, err := url.QueryUnescape(text); err == nil {
		return decoded
	}

	return text
}

// Mentions returns a condition for the rows that may be related to a key. Relate decides.
func Mentions(key string) (condition string, args []any) {
	condition, args = "event_id = ?", []any{url.QueryEscape(key)}

	texts := []string{key}
	for _, form := range wire.KeyForms(key) {
		texts = append(texts, form, url.QueryEscape(form)) // a path of causes is encoded twice
	}
	for _, text := range slices.Compact(texts) {
		condition, args = condition+" OR instr(metadata, ?) > 0", append(args, url.QueryEscape(text))
	}

	return "(" + condition + ")", args
}

// Relate describes a row in u, and reports whether it has the key as its event_id, key, cause or correlation id.
func Relate(key, eventID, topic, metadata string, u *letter.Unsent) bool {
	stored, _ := url.ParseQuery(metadata)
	header := stored.Get
	causes := wire.LineageOf(header)
	u.Topic, u.EventID, u.Key, u.Causes = Decode(topic), Decode(eventID), header(RetryKey), causes.String()
	u.Attempts, _ = strconv.Atoi(header(wire.HeaderAttempt))
	u.FirstFailure, _ = time.Parse(time.RFC3339Nano, header(wire.HeaderFirstFailure))
	u.LastError = secret.Mask(header(wire.HeaderLastError))
	if u.EventID == key || wire.IsKey(u.Key, key) || len(causes.From(key)) > 0 {
		return true
	}

	// An older release wrote no cause but the correlation id. A retry has the one that its producer chose.
	u.Correlated = len(causes) > 0 || header(wire.HeaderQueue) != ""
	chain := header(wire.HeaderCorrelation)

	return chain == key || wire.IsKey(chain, key)
}

// Package copyid gives each copy of a message a new UUID, and the first one back when it arrives. A broker that
// deduplicates would otherwise confirm a retry, dead letter or redrive, and drop it.
//
// Only a marked message is renewed. The mark says that it came through a broker.Broker, whose consumers restore it.
// Those of older releases, on RabbitMQ and behind middleware.Trust, do not.
package copyid

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
)

// Header is the mark: "<UUID of the copy>/<first UUID, percent-encoded>". The first part is empty while the message has
// its first UUID. It is stored.
const Header = "sekali-first-id"

// GivenKey is wire.HeaderKey. Like the mark, it gives a copy its identity.
const GivenKey = "sekali-key"

// Mark says that the copies of msg get new UUIDs. msg must have its first one.
func Mark(msg *message.Message) {
	if msg.Metadata == nil {
		msg.Metadata = message.Metadata{}
	}
	msg.Metadata[Header] = "/" + url.QueryEscape(msg.UUID)
}

// Renew gives a marked message a new UUID.
func Renew(msg *message.Message) {
	if Restore(msg) {
		rename(msg, watermill.NewUUID())
	}
}

func rename(marked *message.Message, uuid string) {
	marked.UUID, marked.Metadata[Header] = uuid, uuid+marked.Metadata[Header]
}

// Distinct returns an event for a broker that drops known UUIDs. Its UUID is a hash of the topic and the whole message,
// so the broker drops only an exact repetition, and other programs can still recognise one.
func Distinct(topic string, event *message.Message) *message.Message {
	out := Plain(event).CopyWithContext()
	if out.UUID == "" {
		return out
	}

	// fmt sorts the keys of a map.
	sum := sha256.Sum256(append(fmt.Appendf(nil, "%q%q%q", topic, out.UUID, map[string]string(out.Metadata)), out.Payload...))
	Mark(out)
	rename(out, hex.EncodeToString(sum[:16]))

	return out
}

// Plain returns msg with its first UUID and without the mark, for consumers that may not restore it. A service that
// moves to RabbitMQ takes its retries, letters and held messages along.
func Plain(msg *message.Message) *message.Message {
	if _, marked := msg.Metadata[Header]; marked {
		msg = msg.CopyWithContext()
		Restore(msg)
		delete(msg.Metadata, Header)
	}

	return msg
}

// Restore gives a copy its first UUID back, and reports whether msg is marked.
//
// A mark counts only with one of the two UUIDs that it names. With another, msg is a new message whose sender has
// copied the metadata of a retry. It loses what would make it a duplicate of that retry.
func Restore(msg *message.Message) (marked bool) {
	mark, ok := msg.Metadata[Header]
	if !ok {
		return false
	}

	own, encoded, cut := strings.Cut(mark, "/")
	first, err := url.QueryUnescape(encoded)
	if !cut || err != nil || msg.UUID != first && (msg.UUID != own || own == "") {
		delete(msg.Metadata, Header)
		delete(msg.Metadata, GivenKey)
		return false
	}

	for name, value := range msg.Metadata {
		if own != "" && value == own { // the transport repeats the UUID, as in Nats-Msg-Id
			msg.Metadata[name] = first
		}
	}
	msg.UUID = first
	Mark(msg)

	return true
}

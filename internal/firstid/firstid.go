// Package firstid gives each copy of a message a new UUID, and the first one back when it arrives. A broker that
// deduplicates would otherwise confirm a retry, dead letter or redrive, and drop it.
//
// Only a marked message is renewed. The mark says that it came through a broker.Broker, whose consumers restore it.
// Those of older releases, on RabbitMQ and behind middleware.Trust, do not.
package firstid

import (
	"maps"
	"net/url"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
)

// Header is the mark: "<UUID of the copy>/<first UUID, percent-encoded>". The first part is empty while the message has
// its first UUID. It is stored.
const Header = "sekali-first-id"

// Identifies reports whether a header gives a copy its identity: the mark, and wire.HeaderKey.
func Identifies(name string) bool { return name == Header || name == "sekali-key" }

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
		msg.UUID = watermill.NewUUID()
		msg.Metadata[Header] = msg.UUID + msg.Metadata[Header]
	}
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
		maps.DeleteFunc(msg.Metadata, func(name, _ string) bool { return Identifies(name) })
		return false
	}

	msg.UUID = first
	Mark(msg)

	return true
}

// Package portable has the names and headers that every Pub/Sub can carry. Packages pubsub and kafka share them, so
// a service can move between the two.
package portable

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ThreeDotsLabs/watermill/message"
)

// What a Pub/Sub might change, refuse or obey travels in these headers. They are stored in brokers, so their form must
// never change.
const (
	// packedMetadata has entries of the metadata, as a URL query.
	packedMetadata = "sekali-packed"
	// packedUUID has the UUID, escaped as in a URL query. The message then has a hash of it as its UUID.
	packedUUID = "sekali-packed-uuid"
)

// maxUUID is the size of watermill-sql's column.
const maxUUID = 36

// Pack returns a copy that every Pub/Sub carries unchanged. Ordinary metadata stays as it is, for other consumers.
func Pack(msg *message.Message) *message.Message {
	out, packed := message.NewMessage(msg.UUID, slices.Clone(msg.Payload)), url.Values{}
	for name, value := range msg.Metadata {
		if plainName(name) && plainValue(value) {
			out.Metadata[name] = value
		} else {
			packed.Set(name, value)
		}
	}

	if len(packed) > 0 {
		out.Metadata[packedMetadata] = packed.Encode()
	}
	if len(msg.UUID) > maxUUID || !plainValue(msg.UUID) {
		out.UUID, out.Metadata[packedUUID] = standIn(msg.UUID), url.QueryEscape(msg.UUID)
	}

	return out
}

// PackReserved is Pack for a broker that carries any header value. It packs only the names that a reader would obey or
// change. The result may be metadata itself.
func PackReserved(metadata message.Metadata) message.Metadata {
	packed := url.Values{}
	for name, value := range metadata {
		if name == packedMetadata || name == packedUUID || name == "_watermill_message_uuid" || !utf8.ValidString(name) {
			packed.Set(name, value)
		}
	}
	if len(packed) == 0 {
		return metadata
	}

	out := maps.Clone(metadata)
	maps.DeleteFunc(out, func(name, _ string) bool { return packed.Has(name) })
	out[packedMetadata] = packed.Encode()

	return out
}

// Unpack reverses Pack. Headers that Pack cannot have made for this message stay as they are: another program may
// have copied them from a message that it consumed.
func Unpack(msg *message.Message) *message.Message {
	out := message.NewMessage(msg.UUID, msg.Payload)
	maps.Copy(out.Metadata, msg.Metadata)

	if text, found := msg.Metadata[packedUUID]; found {
		if uuid, err := url.QueryUnescape(text); err == nil && standIn(uuid) == msg.UUID {
			out.UUID = uuid
			delete(out.Metadata, packedUUID)
		}
	}

	if text, found := msg.Metadata[packedMetadata]; found {
		packed, err := url.ParseQuery(text)
		if err != nil {
			return out
		}

		delete(out.Metadata, packedMetadata)
		for name := range packed {
			if _, set := out.Metadata[name]; !set {
				out.Metadata[name] = packed.Get(name)
			}
		}
	}

	return out
}

func standIn(uuid string) string {
	sum := sha256.Sum256([]byte(uuid))
	return hex.EncodeToString(sum[:16])
}

// plainName is false for names that are no tokens, and for those that mean something on the way. NATS drops a message
// whose Nats-Msg-Id it has seen, and its client takes an empty message with a Status for a signal of the server.
func plainName(name string) bool {
	lower := strings.ToLower(name)
	reserved := strings.HasPrefix(lower, "nats-") || strings.HasPrefix(lower, packedMetadata) ||
		name == "Status" || name == "_watermill_message_uuid"

	return name != "" && !reserved && !strings.ContainsFunc(name, func(r rune) bool {
		return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r)
	})
}

// plainValue is false for what JSON or a header line would change.
func plainValue(value string) bool {
	return utf8.ValidString(value) && strings.TrimSpace(value) == value && !strings.ContainsFunc(value, unicode.IsControl)
}

package letter

import (
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// With package sekaliamqp, the application's own marshaler makes each message, and Watermill's marshalers read no AMQP
// property. But the type tells two events apart, and the message ID may be the only ID. So both are added to the metadata
// after the application's decorators, where retries and dead letters keep them, and are hidden from the handler.

// NoteProperties sets wire.PropertyType and wire.PropertyMessageID. d may be nil.
func NoteProperties(msg *message.Message, d *inbound.AMQP) {
	if d == nil {
		return
	}
	if msg.Metadata == nil {
		msg.Metadata = message.Metadata{}
	}

	if d.Properties.Type != "" {
		msg.Metadata[wire.PropertyType] = d.Properties.Type
	}
	NoteMessageID(msg, d.Properties.MessageID, d.Properties.CorrelationID)
}

// NoteMessageID sets wire.PropertyMessageID if the message has no UUID, or if its marshaler has made one of the correlation ID.
func NoteMessageID(msg *message.Message, messageID, correlationID string) {
	hasOwnUUID := msg.UUID != "" && msg.UUID != correlationID
	if messageID == "" || hasOwnUUID {
		return
	}

	if msg.Metadata == nil {
		msg.Metadata = message.Metadata{}
	}
	msg.Metadata[wire.PropertyMessageID] = messageID
}

// withPropertyID returns m with wire.PropertyMessageID as its message ID, if it has no other.
func withPropertyID(m inbox.Message) (_ inbox.Message, ok bool) {
	id := headerText(m, wire.PropertyMessageID)
	if id == "" || strings.TrimSpace(m.MessageID()) != "" {
		return nil, false
	}

	return identified{Message: m, id: id}, true
}

// identified is a message with another message ID.
type identified struct {
	inbox.Message

	id string
}

// MessageID implements inbox.Message.
func (i identified) MessageID() string { return i.id }

// HeaderNames implements identity.HeaderLister.
func (i identified) HeaderNames(want string, match identity.HeaderMatch) []string {
	if lister, ok := i.Message.(identity.HeaderLister); ok {
		return lister.HeaderNames(want, match)
	}

	return nil
}

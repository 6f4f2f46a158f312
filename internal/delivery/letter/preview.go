package letter

import (
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// PreviewOf copies a message that waits for its delivery.
func PreviewOf(msg *message.Message) inbound.Preview {
	received := inbound.Received{UUID: msg.UUID, Metadata: maps.Clone(msg.Metadata), Body: msg.Payload}
	return inbound.Preview{Received: received, Context: msg.Context()}
}

// FromPreview returns a message that can be read, but not settled.
func FromPreview(p inbound.Preview) *message.Message {
	msg := &message.Message{UUID: p.UUID, Metadata: p.Metadata, Payload: p.Body}
	msg.SetContext(p.Context)

	return msg
}

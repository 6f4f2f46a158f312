package rabbit

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/identity"
)

// Body returns the payload of a message. If a client of AMQP 1.0 sent it as a string or binary value, as for a JMS
// TextMessage, the payload is that value in its AMQP encoding, and Body returns the value. Package service does this itself.
//
// Marshalers leave the payload as it is, because claims store its fingerprint, and copies must keep their bytes.
func Body(msg *message.Message) []byte {
	if value, ok, _ := identity.AMQPValue(msg.Metadata[MetadataType], msg.Payload); ok {
		return value
	}

	return msg.Payload
}

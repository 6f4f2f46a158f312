package watermillcheck

import (
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

const stockAMQP = "amqp.Subscriber"

// IsStockAMQP reports whether a subscriber is watermill-amqp's, or decorates it.
func IsStockAMQP(s message.Subscriber) bool {
	return slices.ContainsFunc(layersOf(s), func(l layer) bool { return !l.optional && stockType(l.value) == stockAMQP })
}

// RejectPhantom nacks a message of watermill-amqp that no one has sent, and reports whether it did.
//
// When the broker cancels a consumer, as after the deletion of its queue, watermill-amqp reads a zero delivery from the
// closed channel, and passes it on. A real delivery has a Payload that is not nil, even if it is empty. The nack fails,
// and makes the subscriber consume again.
func RejectPhantom(msg *message.Message, log *slog.Logger) bool {
	if msg.Payload != nil || msg.UUID != "" {
		return false
	}
	for _, value := range msg.Metadata {
		if value != "" {
			return false
		}
	}

	log.Warn("RabbitMQ has ended a subscription of watermill-amqp, which now subscribes again: " +
		"if someone has deleted the queue, its messages are lost")
	msg.Nack()

	return true
}

// RejectRoutedPhantom is RejectPhantom for a message that a Watermill router has read from any subscriber.
func RejectRoutedPhantom(msg *message.Message, log *slog.Logger) bool {
	return msg.Payload == nil && message.SubscriberNameFromCtx(msg.Context()) == stockAMQP && RejectPhantom(msg, log)
}

package watermillcheck

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// ReadsAlone reports whether RabbitMQ gives the subscriber's messages to only one instance at a time.
func ReadsAlone(subscriber message.Subscriber) bool {
	return slices.ContainsFunc(layersOf(subscriber), func(l layer) bool {
		return isAMQP(l.value) && hasOneReader(l.value)
	})
}

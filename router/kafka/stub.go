package kafka

import (
	"errors"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Subscriber implements broker.Broker.
func (b *Broker) Subscriber(broker.SubscriberConfig) (message.Subscriber, error) {
	return nil, errors.ErrUnsupported
}

// Package direct lets a subscriber call the stack itself, without the goroutines and channels that Watermill's router
// has for each message. Handlers is embedded, and adds no exported name.
package direct

import (
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
)

// Handler takes the messages of a subscription in place of its channel, which is still closed at the end. It must ack
// or nack each one, and must not panic. It may block, and may end its goroutine.
type Handler func(msg *message.Message)

// Handlers is embedded in a rabbit.Subscriber.
type Handlers struct{ byTopic, consumers sync.Map }

func (h *Handlers) directHandlers() *Handlers { return h }

type subscriber interface{ directHandlers() *Handlers }

// Set gives a topic its Handler. Call it before Subscribe.
func Set(s subscriber, topic string, h Handler) { s.directHandlers().byTopic.Store(topic, h) }

// Of returns the Handler of a topic, or nil.
func Of(s subscriber, topic string) Handler {
	found, _ := s.directHandlers().byTopic.Load(topic)
	h, _ := found.(Handler)
	return h
}

// SetConsumer keeps the subscription of a topic from consuming while its consumer is paused. Call it before Subscribe.
func SetConsumer(s subscriber, topic string, consumer inbound.Consumer) {
	s.directHandlers().consumers.Store(topic, consumer)
}

// ConsumerOf returns the consumer of a topic, which may be zero.
func ConsumerOf(s subscriber, topic string) inbound.Consumer {
	found, _ := s.directHandlers().consumers.Load(topic)
	consumer, _ := found.(inbound.Consumer)
	return consumer
}

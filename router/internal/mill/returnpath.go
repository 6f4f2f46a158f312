package mill

import (
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/scheme"
)

// ReturnPath says which events of a consumer's handlers come back to it. Watermill does not say whether a publisher and a
// subscriber share a broker, so an event to the consumer's own topic may also be on its way to another one. It is taken to
// come back, except in the two cases that are likely a bridge:
//
//   - The publisher and the subscriber belong to different kinds of Pub/Sub, as with Kafka and RabbitMQ.
//   - The handler was added with this publisher and with the same topic on both sides, and the event has no delay.
type ReturnPath struct {
	consumer   *Consumer
	publishers *Publishers
}

// ReturnPath returns the path to a consumer of Add.
func (h *Host) ReturnPath(c *Consumer) ReturnPath {
	return ReturnPath{consumer: c, publishers: h.Publishers}
}

// Reads reports whether a handler of the consumer has this topic.
func (r ReturnPath) Reads(topic string) bool {
	return slices.ContainsFunc(r.consumer.Handlers, func(h *Handler) bool { return h.Topic == topic })
}

// Arrival returns the message of an event, or nil if it likely goes to another broker.
func (r ReturnPath) Arrival(e outboxlink.OwnEvent) *message.Message {
	publisher := e.Message.Metadata[wire.HeaderSendPublisher]
	sendsTo := scheme.PubSubOf(fmt.Sprintf("%T", r.publishers.targetNamed(publisher)))

	for _, h := range r.consumer.Handlers {
		if h.Topic != e.Topic {
			continue
		}

		readsFrom := scheme.PubSubOf(message.SubscriberNameFromCtx(h.names))
		isOtherKind := sendsTo != "" && readsFrom != "" && sendsTo != readsFrom
		forwards := h.publishes() && h.outboxed.name == publisher && message.PublishTopicFromCtx(h.names) == e.Topic
		if !isOtherKind && (!forwards || e.Delayed) {
			return e.Message
		}
	}

	return nil
}

// IfElsewhere ends an error that is based on Arrival.
func (ReturnPath) IfElsewhere() string {
	return "; if it goes to another broker, give AddHandler that publisher and topic and return it without a delay, " +
		"or publish under another name, which a decorator of the publisher changes back"
}

// targetNamed returns the publisher to which the relay passes the messages with this name, or nil.
func (p *Publishers) targetNamed(name string) message.Publisher {
	out, _ := p.outletNamed(name)

	p.mu.RLock()
	defer p.mu.RUnlock()

	for _, o := range p.distinct {
		if o.outlet == out {
			return o.target
		}
	}

	return nil
}

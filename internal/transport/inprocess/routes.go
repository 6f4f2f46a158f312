package inprocess

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Topics maps topics to RabbitMQ's names. It has the fields of rabbit.Topics, which converts to it.
type Topics struct {
	Exchange     func(topic string) string
	ExchangeKind string
	RoutingKey   func(topic string) string
	Queue        func(topic string) string
	BindingKey   func(topic string) string
}

// Routes says which subscriptions RabbitMQ would give a message to. The zero value has a queue for each topic.
type Routes struct {
	// Topics is zero or complete.
	Topics Topics
	// Undeclared says that operators make the bindings. They are assumed to bring each topic to its own handler.
	Undeclared bool
}

func (r Routes) topics() Topics {
	if r.Topics.Queue == nil {
		none, same := func(string) string { return "" }, func(topic string) string { return topic }
		return Topics{Exchange: none, RoutingKey: same, Queue: same, BindingKey: none}
	}

	return r.Topics
}

// Route returns a copy of a published message as a queue that is bound to some topics would get it, or nil.
func (r Routes) Route(bound []string, published string, msg *message.Message) *message.Message {
	if !slices.ContainsFunc(bound, func(subscribed string) bool { return r.reaches(subscribed, published) }) {
		return nil
	}

	t, routed := r.topics(), msg.Copy()
	wire.AsRecord(routed.Metadata)
	delete(routed.Metadata, wire.HeaderSendExchange)
	if exchange := t.Exchange(published); exchange != "" {
		routed.Metadata.Set(wire.MetadataExchange, exchange)
	}
	if key := t.RoutingKey(published); key != "" {
		routed.Metadata.Set(wire.MetadataRoutingKey, key)
	}

	return routed
}

func (r Routes) reaches(subscribed, published string) bool {
	t := r.topics()
	exchange, key := t.Exchange(published), t.RoutingKey(published)

	switch {
	case r.Undeclared && subscribed == published:
		return true
	case exchange == "":
		return key == t.Queue(subscribed)
	case exchange != t.Exchange(subscribed):
		return false
	case t.ExchangeKind == "fanout", t.ExchangeKind == "headers": // a binding without arguments takes everything
		return true
	case t.ExchangeKind == "direct":
		return key == t.BindingKey(subscribed)
	}

	return wire.Matches(t.BindingKey(subscribed), key)
}

// maxName is the limit of AMQP for names and keys.
const maxName = 255

// Check refuses a subscription whose names RabbitMQ refuses.
func (r Routes) Check(subscription string, bound []string) error {
	for _, topic := range bound {
		if err := r.checkBinding(r.topics().Queue(subscription), topic); err != nil {
			return err
		}
	}

	return nil
}

func (r Routes) checkBinding(queue, topic string) error {
	t := r.topics()
	exchange := t.Exchange(topic)
	kind := t.ExchangeKind
	knownKind := strings.HasPrefix(kind, "x-") || slices.Contains([]string{"", "direct", "fanout", "topic", "headers"}, kind)

	switch {
	case queue == "":
		return fmt.Errorf("topic %q has no queue: return a name from Topics.Queue", topic)
	case max(len(queue), len(exchange), len(t.BindingKey(topic))) > maxName:
		return fmt.Errorf("the queue, exchange or binding key of topic %q has more than %d bytes: shorten it", topic, maxName)
	case r.Undeclared:
		return nil
	case strings.HasPrefix(queue, "amq."):
		return fmt.Errorf("queue %q begins with amq., which RabbitMQ reserves: choose another name", queue)
	case exchange != "" && !knownKind:
		return fmt.Errorf("Topics.ExchangeKind is %q: must be direct, fanout, topic or headers", kind)
	}

	return nil
}

package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Topics says what a Watermill topic is on the broker. Start with a preset, and replace
// fields if necessary.
//
//	preset                        publish to          with routing key   consume from                        bound by
//	Queues()                      default exchange    topic              "<topic>"                           -
//	PubSub(service)               fanout "<topic>"    -                  "<topic>_<service>"                 -
//	TopicExchange(ex, service)    topic exchange ex   topic              "<service>.<topic>@<exchange>"      topic (may contain * and #)
//
// Two topics must never share a queue: half of the messages of each would go to the handler of the other. So a
// separator inside a name becomes "~": PubSub("order_service") reads "orders" from "orders_order~service". The same
// goes for "." in the service of TopicExchange, and "@" in its exchange.
//
// Otherwise, the names of Queues and PubSub are those of watermill-amqp's durable queue, and of its durable Pub/Sub
// with GenerateQueueNameTopicNameWithSuffix(service). Each library finds what the other one declared.
type Topics struct {
	// Exchange that a topic is published to. Empty is the default exchange.
	Exchange func(topic string) string
	// ExchangeKind for declaring: fanout, topic, direct or headers. An exchange that exists with another kind is used
	// as it is, unless that would misroute messages. Empty declares no exchange.
	ExchangeKind string
	// RoutingKey that a topic is published with.
	RoutingKey func(topic string) string
	// Queue that a topic is consumed from. All instances of a service share it. Each service
	// has its own.
	Queue func(topic string) string
	// BindingKey between exchange and queue. Not used for the default exchange.
	BindingKey func(topic string) string
}

// Queues maps a topic to the queue with that name, and publishes to it through the default
// exchange.
func Queues() Topics {
	return Topics{Exchange: none, RoutingKey: same, Queue: same, BindingKey: none}
}

// PubSub maps a topic to a fanout exchange with that name, and to a queue for each service.
// Every service gets every message.
func PubSub(service string) Topics {
	return Topics{
		Exchange: same, ExchangeKind: "fanout", RoutingKey: none, BindingKey: none,
		Queue: func(topic string) string { return topic + "_" + escape(service, "_") },
	}
}

// TopicExchange maps a topic to a routing key of one topic exchange. A topic to subscribe
// to may be a pattern: "orders.*", "orders.#".
func TopicExchange(exchange, service string) Topics {
	return Topics{
		Exchange: func(string) string { return exchange }, ExchangeKind: "topic", RoutingKey: same, BindingKey: same,
		Queue: func(topic string) string { return escape(service, ".") + "." + topic + "@" + escape(exchange, "@") },
	}
}

func escape(name, separator string) string { return strings.ReplaceAll(name, separator, "~") }

// checkUnescaped refuses to create a queue of PubSub beside the one that watermill-amqp has for the same service. The
// old one would keep its messages, and consumers of both would handle each new event.
func (l *link) checkUnescaped(ctx context.Context, topic, queue string) error {
	service, ok := strings.CutPrefix(queue, topic+"_")
	if !ok || !strings.Contains(service, "~") {
		return nil
	}
	if _, err := l.declared(ctx, queue); !errors.Is(err, ErrNoQueue) {
		return nil
	}

	other := topic + "_" + strings.ReplaceAll(service, "~", "_")
	if _, err := l.declared(ctx, other); err == nil {
		return fmt.Errorf("topic %q would get the new queue %q, but %q exists: if that is this service's, "+
			"return its name from Topics.Queue; otherwise create the new queue yourself", topic, queue, other)
	}
	return nil
}

var errNoName = broker.Refused.Errorf("has no queue")

// queue returns the queue of a topic.
func (t Topics) queue(topic string) (string, error) {
	name := t.Queue(topic)
	if name == "" {
		return "", fmt.Errorf("topic %q %w: return a name from Topics.Queue", topic, errNoName)
	}
	return name, checkName("queue", name)
}

func same(topic string) string { return topic }
func none(string) string       { return "" }

// withDefaults returns Queues() for the zero value. Otherwise all fields must be set.
func (t Topics) withDefaults() (Topics, error) {
	if t.Exchange == nil && t.RoutingKey == nil && t.Queue == nil && t.BindingKey == nil {
		return Queues(), nil
	}
	if t.Exchange == nil || t.RoutingKey == nil || t.Queue == nil || t.BindingKey == nil {
		return t, errors.New("Topics: set Exchange, RoutingKey, Queue and BindingKey, or start with a preset")
	}
	return t, nil
}

package service

// With Config.Exchange, the handlers of Handle are one route, which has the name of the queue. The routing key is the type
// of a message, as it is for a Topic with TypeFrom "header:amqp-routing-key". So a service that has declared its queue and
// bindings itself, with such Topics, keeps its claims and fingerprints when it sets Exchange.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const routingKeySource = "header:" + wire.MetadataRoutingKey

// The texts are valid rules.
var (
	routingKeyRule, _ = inbox.ParseKey(routingKeySource)
	wholeRouteRule, _ = inbox.ParseKey(routingKeySource + ", header:" + wire.MetadataExchange)
)

// routeOf is for a service with an Exchange.
func (c Config) routeOf(topic string) wire.Route { return wire.ParseRoute(topic, c.Exchange) }

// topicOf is the inverse of routeOf. It names the exchange only if that is another one.
func (c Config) topicOf(r wire.Route) string {
	if r.Exchange == c.Exchange {
		return r.Key
	}

	return r.String()
}

// exchangeTopics translates Exchange and Queue for RabbitMQ. A call or a batch has a queue to itself, with the name that
// rabbit.TopicExchange gives it.
func (c Config) exchangeTopics() rabbit.Topics {
	key := func(topic string) string { return c.routeOf(topic).Key }

	return rabbit.Topics{
		ExchangeKind: cmp.Or(c.Router.Topics.ExchangeKind, "topic"),
		Exchange:     func(topic string) string { return c.routeOf(topic).Exchange },
		RoutingKey:   key,
		BindingKey:   key,
		Queue: func(topic string) string {
			r := c.routeOf(topic)
			switch {
			case topic == c.Queue:
				return c.Queue
			case r.Exchange == "":
				return r.Key
			default:
				return rabbit.TopicExchange(r.Exchange, c.Name).Queue(r.Key)
			}
		},
	}
}

// namingExchange returns the outbox's hook for a service with KeepSent. A recovery then knows which bindings a kept event
// has matched, although its topic may not name the exchange.
func namingExchange(exchange string, then func(string, *message.Message)) func(string, *message.Message) {
	return func(topic string, msg *message.Message) {
		if then != nil {
			then(topic, msg)
		}
		msg.Metadata.Set(wire.HeaderSendExchange, exchange)
	}
}

// bind gives a handler its binding, and moves a handler of Handle to the shared queue.
func (c Config) bind(r *route, h *handler, hasOwnType bool) error {
	binding := c.routeOf(h.topic)
	if binding.Key == "" && h.topic != "" && binding.Exchange == "" {
		return errors.New(`the topic names no queue: write "QUEUE@", or a routing key`)
	}
	if r.Single == nil || binding.Exchange == "" {
		if h.topic == c.Queue || binding == (wire.Route{Key: c.Queue}) {
			return fmt.Errorf("it needs a queue to itself, but %q is the service's shared queue: set another Config.Queue", c.Queue)
		}
		h.binding = binding
		return nil
	}
	if hasOwnType {
		return errors.New("with Config.Exchange, the routing key chooses the handler: make it the Name, and remove Type and TypeFrom")
	}

	h.binding = binding
	h.isPattern = binding.IsPattern()
	h.Type = c.topicOf(binding)
	h.optional = false
	h.typeFrom = routingKeyRule
	r.Topic = c.Queue
	r.queue.topic = c.Queue
	r.queue.shared = true
	r.queue.unbound = c.unbound()

	return nil
}

// typeByRoute returns the Type of the handler that leads for a message of the shared queue. For a message without handlers,
// it returns a text that is no handler's Type: usually the routing key.
func (q *queue) typeByRoute(m inbox.Message) (string, error) {
	handlers, err := q.handlersByRoute(m)
	if len(handlers) > 0 {
		return leadOf(handlers).Type, nil
	}

	arrived := arrivalRoute(m)
	if q.find(arrived.Key) != nil {
		return arrived.String(), err
	}

	return arrived.Key, err
}

func arrivalRoute(m inbox.Message) wire.Route {
	return wire.Route{Key: headerText(m, wire.MetadataRoutingKey), Exchange: headerText(m, wire.MetadataExchange)}
}

// handlersByRoute returns the handlers that run for a message of the shared queue.
//
// A delivery names the exchange to which the message was published, and not the exchanges that have passed it on. So if no
// binding of that exchange explains the delivery, it has come through another exchange whose bindings match its key.
func (q *queue) handlersByRoute(m inbox.Message) ([]*handler, error) {
	arrived := arrivalRoute(m)
	if handlers := q.handlersAt(arrived); len(handlers) > 0 {
		return handlers, nil
	}

	exchanges := q.exchangesWhere(func(b wire.Route) bool { return b.Key == arrived.Key })
	if len(exchanges) == 0 && !anyDelivers(q.leftover, arrived) && !anyDelivers(q.unbound, arrived) {
		exchanges = q.exchangesThatMayPassOn(arrived)
	}

	switch len(exchanges) {
	case 0:
		return nil, nil
	case 1:
		return q.handlersAt(wire.Route{Key: arrived.Key, Exchange: exchanges[0]}), nil
	}

	return nil, unfit(fmt.Errorf("the message was published as %.200q, and RabbitMQ does not say which of the exchanges %q "+
		"has passed it on: add a handler whose topic names the exchange %.200q", arrived, exchanges, arrived.Exchange))
}

// exchangesThatMayPassOn returns the exchanges whose bindings would deliver the events of a route, if they got them.
func (q *queue) exchangesThatMayPassOn(r wire.Route) []string {
	if r.Exchange == "" { // the default exchange cannot be bound to another
		return nil
	}

	return q.exchangesWhere(func(b wire.Route) bool { return wire.Matches(b.Key, r.Key) })
}

// ignoresRoute is ignores for the shared queue. An event of a removed handler is not ignored if it may just as well have been
// passed on to a pattern of another exchange.
func (q *queue) ignoresRoute(r wire.Route) bool {
	isDeclared := q.options.IgnoreOtherTypes || anyDelivers(q.unbound, r)
	return isDeclared && len(q.exchangesThatMayPassOn(r)) == 0
}

// errNoHandlerAt explains the dead letter of a route without handlers.
func (q *queue) errNoHandlerAt(r wire.Route) error {
	if exchanges := q.exchangesThatMayPassOn(r); len(exchanges) > 0 {
		return fmt.Errorf("the message was published as %.200q, whose handler was removed, but %q may have passed it on: let "+
			"Config.Unbind remove the old binding, take it out of Unbind again, and then discard or redrive the letter", r, exchanges)
	}

	return fmt.Errorf("the message has the routing key %.200q, and the handlers of queue %q take %q: add a handler for it, "+
		"remove its binding with Config.Unbind, or set Options.IgnoreOtherTypes", r.Key, q.topic, q.kinds())
}

// exchangesWhere returns the exchanges of some of the handlers' bindings, each once.
func (q *queue) exchangesWhere(chosen func(binding wire.Route) bool) (exchanges []string) {
	for _, h := range q.handlers {
		if chosen(h.binding) && !slices.Contains(exchanges, h.binding.Exchange) {
			exchanges = append(exchanges, h.binding.Exchange)
		}
	}

	return exchanges
}

func headerText(m inbox.Message, name string) string {
	value, _ := m.Header(name)
	text, _ := inbox.HeaderText(value)

	return text
}

// hasSeveralExchanges reports whether two events can differ in nothing but their exchanges.
func (q *queue) hasSeveralExchanges() bool {
	first := q.handlers[0].binding.Exchange
	return slices.ContainsFunc(q.handlers, func(h *handler) bool { return h.binding.Exchange != first })
}

// checkRoutable refuses a topic whose messages would not get the routing key that it stands for.
func (a *App) checkRoutable(name, kind, typeFrom string) error {
	if a == nil { // as in a unit test that calls a handler directly
		return nil
	}
	if a.config.Exchange != "" && a.config.routeOf(name).IsPattern() {
		return fmt.Errorf("publish: %q is a pattern: publish with a Topic whose Name is one routing key", name)
	}
	if a.routesByName && typeFrom == routingKeySource && kind != "" && kind != name {
		return fmt.Errorf("publish: the message for %q would not get the routing key %q: set Config.Exchange, and make "+
			"the routing key the Topic's Name", name, kind)
	}

	return nil
}

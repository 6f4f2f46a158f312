package rabbit

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// otherKind reads the kind of an existing exchange from the broker's refusal to declare it. AMQP cannot ask for it.
var otherKind = regexp.MustCompile(`^PRECONDITION_FAILED - inequivalent arg 'type'(?:.* but current is '([^']+)'$)?`)

// declareExchanges declares the exchanges that a subscription reads, and returns the bindings that its queue needs.
func (l *link) declareExchanges(ctx context.Context, topics Topics, subscription string) (bindings []wire.Route, err error) {
	kinds := make(map[string]string) // by exchange, so that each is declared once, however many keys it has
	for _, topic := range l.owner.boundTo(subscription) {
		exchange := topics.Exchange(topic)
		if exchange == "" {
			continue
		}

		if _, isDeclared := kinds[exchange]; !isDeclared {
			if kinds[exchange], err = l.declareExchange(ctx, topics, exchange); err != nil {
				return nil, err
			}
		}
		key, err := l.owner.adapt(topics, topic, kinds[exchange], topics.BindingKey(topic), true)
		if err != nil {
			return nil, err
		}
		bindings = append(bindings, wire.Route{Key: key, Exchange: exchange})
	}

	return bindings, nil
}

// declareExchange declares an exchange, or accepts the one that exists. It returns the kind of that exchange, or
// ExchangeKind if the broker does not name another.
func (l *link) declareExchange(ctx context.Context, topics Topics, name string) (kind string, err error) {
	wanted := topics.ExchangeKind
	if wanted == "" { // the broker would close the connection
		if err = l.findExchange(ctx, name); isCode(err, amqp.NotFound) {
			err = fmt.Errorf("exchange %q: %w: create it, or set Topics.ExchangeKind to have it declared", name, ErrNoExchange)
		}
		return wanted, err
	}

	err = l.onIdleChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		return ch.ExchangeDeclare(name, wanted, true, false, false, false, nil)
	})
	if err == nil {
		return wanted, nil
	}

	refusal, _ := errors.AsType[*amqp.Error](err)
	if (isCode(err, amqp.PreconditionFailed) || isCode(err, amqp.AccessRefused)) && l.findExchange(ctx, name) == nil {
		switch other := otherKind.FindStringSubmatch(refusal.Reason); {
		case other == nil: // it has other arguments, or another owner
			return wanted, nil
		case other[1] != "": // or the broker cut off its text
			return other[1], nil
		}
	}
	return "", fmt.Errorf("declare exchange %q as %s: %w", name, wanted, explainDenied(err))
}

// Unbind implements port.Unbinder.
func (b *transport) Unbind(ctx context.Context, queue string, binding wire.Route) error {
	return b.consume.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
		return ch.QueueUnbind(queue, binding.Key, binding.Exchange, nil)
	})
}

func (l *link) findExchange(ctx context.Context, name string) error {
	return l.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error { return lookForExchange(ch, name) })
}

func lookForExchange(ch *amqp.Channel, name string) error {
	return ch.ExchangeDeclarePassive(name, amqp.ExchangeTopic, true, false, false, false, nil) // only the name counts
}

// adapt returns the binding key for an exchange of some kind. It refuses a kind other than ExchangeKind if that would give
// a queue other messages than Topics says.
func (c *Connection) adapt(topics Topics, topic, kind, key string, consume bool) (string, error) {
	wanted := topics.ExchangeKind
	wantsAll := wanted == amqp.ExchangeFanout && key == "" || wanted == amqp.ExchangeTopic && key == "#"
	pattern := wire.Route{Key: key}.IsPattern()

	var fault string
	switch {
	case kind == wanted:
	case kind == amqp.ExchangeFanout:
		if !wantsAll && c.sharesExchange(topics, topic) {
			fault = "its queues would get the messages of other topics, too: give each topic its own exchange in Topics.Exchange"
		}
	case !consume: // the broker returns what it cannot route
	case kind == amqp.ExchangeTopic && wantsAll:
		key = "#"
	case kind != amqp.ExchangeTopic && kind != amqp.ExchangeDirect:
		fault = "a key does not say which messages the queue gets: bind it yourself, and declare nothing (NoDeclare, or no Topology)"
	case wantsAll:
		fault = "the queue would miss messages that have a routing key: set Topics.BindingKey to that of the producers"
	case pattern && (kind == amqp.ExchangeTopic) != (wanted == amqp.ExchangeTopic):
		fault = fmt.Sprintf("%q is a pattern for only one of them: use keys without * and #", key)
	}
	if fault == "" {
		return key, nil
	}

	return "", fmt.Errorf("exchange %q exists as %s, not %s, and %s; if its routing is right, set Topics.ExchangeKind to %[2]q",
		topics.Exchange(topic), kind, wanted, fault)
}

// sharesExchange reports whether only routing keys tell the topic from others on its exchange: from one that this
// connection has used, or from one with a similar name.
func (c *Connection) sharesExchange(topics Topics, topic string) (shared bool) {
	exchange, key := topics.Exchange(topic), topics.RoutingKey(topic)
	if first, _ := c.fanouts.LoadOrStore(exchange, key); first != key {
		return true
	}

	_ = protect(func() error { // the user's funcs may know only real topics
		other := topic + "2"
		shared = topics.Exchange(other) == exchange && topics.RoutingKey(other) != key
		return nil
	})
	return shared
}

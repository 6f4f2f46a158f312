package reconcile

// A queue of a service with an exchange is bound with routing keys and patterns, also to other exchanges. Whether it gets an
// event then depends on the event's exchange. A producer with an exchange records it with each kept event. For other
// producers, the keys must match, and the consumer must have shown that it reads the source, see sources.go.

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// arrival says how a sent message reaches a consumer.
type arrival struct {
	// route is zero unless the producer or the consumer has named the exchange.
	route wire.Route
	// certain is false if the message may have gone to an exchange that the consumer does not read.
	certain bool
}

// arrivalOf returns false if no subscription of the consumer gets the message. One whose topics are not known may get any.
func (c *Comparison) arrivalOf(m recovery.Sent) (arrival, bool) {
	exchange := m.Message.Metadata[wire.HeaderSendExchange]
	isNamed := exchange != ""
	var sent wire.Route
	if isNamed {
		sent = wire.ParseRoute(m.Topic, exchange)
	}
	if len(c.Topics) == 0 || slices.Contains(c.Topics, m.Topic) {
		return arrival{route: sent, certain: true}, true
	}

	var guess arrival
	found := false
	for _, topic := range c.Topics {
		if !wire.MayRead(topic, m.Topic) {
			continue
		}

		binding := wire.ParseRoute(topic, "")
		namesExchange := binding.Key != topic
		switch {
		case isNamed && binding.Exchange == sent.Exchange: // a plain name stands for a queue, as "queue@" does
			return arrival{route: sent, certain: true}, true
		case !isNamed && binding == wire.Route{Key: m.Topic}:
			return arrival{certain: true}, true
		case isNamed && namesExchange: // another exchange
		case isNamed:
			guess.route = sent
			found = true
		case !found || binding.Key == m.Topic: // a whole key wins over a pattern
			guess.route = wire.Route{Key: m.Topic, Exchange: binding.Exchange}
			found = true
		}
	}

	return guess, found
}

// gets reports whether a subscription of the consumer may get a message.
func (c *Comparison) gets(m recovery.Sent) bool {
	_, found := c.arrivalOf(m)
	return found
}

// RouteOf returns the exchange and the routing key with which the consumer gets a message. It returns false if only the
// consumer's own settings can tell.
func (c *Comparison) RouteOf(m recovery.Sent) (wire.Route, bool) {
	a, _ := c.arrivalOf(m)
	return a.route, a.route.Exchange != ""
}

// needsProof reports whether a message may not be meant for the consumer, although its topic matches.
func (c *Comparison) needsProof(m recovery.Sent) bool {
	a, _ := c.arrivalOf(m)
	return !a.certain || c.hidesRoute(m.Broker)
}

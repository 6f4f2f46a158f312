package dead

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// RouteOf returns the exchange and routing key with which the consumer of a queue first got the message. They were recorded
// by Sekali, by the broker, or by another framework.
func RouteOf(m *Message, queue string) (exchange, routingKey string, ok bool) {
	exchange, routingKey, ok = m.routeInto(queue)
	if key, has := m.Headers[wire.HeaderRoutingKey].(string); has && (!ok || Header(m, wire.HeaderQueue) == queue) {
		return Header(m, wire.HeaderExchange), key, true
	}
	if ok {
		return exchange, routingKey, true
	}
	if exchange, routingKey, ok = m.foreignRoute(); ok {
		return exchange, routingKey, true
	}

	return m.routeInto(m.decisiveDeath("").Queue) // an edit has given the letter another queue
}

// routeInto returns the route of the oldest entry of x-death for a queue. Later ones were retries.
func (m *Message) routeInto(queue string) (exchange, routingKey string, ok bool) {
	for _, e := range slices.Backward(BrokerDeaths(m)) {
		if e.Queue == queue && len(e.routingKeys) > 0 {
			routingKey, ok = e.routingKeys[0].(string)
			return e.exchange, routingKey, ok
		}
	}

	return "", "", false
}

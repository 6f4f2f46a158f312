package dlq

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// route returns the exchange and routing key with which the consumer of a queue first got the message. They were recorded
// by Sekali, by the broker, or by another framework.
func (m *Message) route(queue string) (exchange, routingKey string, ok bool) {
	exchange, routingKey, ok = m.routeInto(queue)
	if key, has := m.Headers[wire.HeaderRoutingKey].(string); has && (!ok || m.header(wire.HeaderQueue) == queue) {
		return m.header(wire.HeaderExchange), key, true
	}
	if ok {
		return exchange, routingKey, true
	}
	if exchange, routingKey, ok = m.foreignRoute(); ok {
		return exchange, routingKey, true
	}

	return m.routeInto(m.decisiveDeath("").queue) // an edit has given the letter another queue
}

// routeInto returns the route of the oldest entry of x-death for a queue. Later ones were retries.
func (m *Message) routeInto(queue string) (exchange, routingKey string, ok bool) {
	for _, e := range slices.Backward(m.brokerDeaths()) {
		if e.queue == queue && len(e.routingKeys) > 0 {
			routingKey, ok = e.routingKeys[0].(string)
			return e.exchange, routingKey, ok
		}
	}

	return "", "", false
}

// routes implements letter.Routes.
func (l *Letters) routes(ctx context.Context, ids []int64) (_ map[int64]letter.Route, err error) {
	defer explainf(&err, "read the routing keys of letters")

	routes := make(map[int64]letter.Route)
	for some := range slices.Chunk(ids, pageSize) {
		page, err := l.page(ctx, withHeaders, " WHERE id IN ?", []any{some})
		if err != nil {
			return nil, err
		}
		for _, one := range page {
			if _, key, known := one.Message.route(one.Queue); one.amqp {
				expired := one.Reason == Expired && slices.ContainsFunc(one.Message.brokerDeaths(), func(e brokerDeath) bool {
					return e.queue == one.Queue && e.reason == Expired
				})
				routes[one.ID] = letter.Route{Queue: one.Queue, RoutingKey: key, KeyUnknown: !known, ExpiredThere: expired}
			}
		}
	}

	return routes, nil
}

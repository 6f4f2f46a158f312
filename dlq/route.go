package dlq

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// route returns the exchange and routing key with which the consumer first got the message. They were recorded by
// the consumer, by Spring AMQP's RepublishMessageRecoverer, or by the broker.
func (m *Message) route() (exchange, routingKey string, ok bool) {
	if key, ok := m.Headers[wire.HeaderRoutingKey].(string); ok {
		return m.header(wire.HeaderExchange), key, true
	}
	if key, ok := m.Headers["x-original-routingKey"].(string); ok {
		return m.header("x-original-exchange"), key, true
	}

	// Deaths in other queues than the last one came before the consumer's first delivery, or were its retries.
	deaths, _ := m.Headers["x-death"].([]any)
	if len(deaths) == 0 {
		return "", "", false
	}
	newest, _ := deaths[0].(map[string]any)
	queue, _ := newest["queue"].(string)

	for _, entry := range slices.Backward(deaths) {
		table, _ := entry.(map[string]any)
		if keys, _ := table["routing-keys"].([]any); len(keys) > 0 && table["queue"] == queue {
			exchange, _ = table["exchange"].(string)
			routingKey, ok = keys[0].(string)
			break
		}
	}
	return exchange, routingKey, ok
}

type linkedRoutes = letter.Planned

// addRoutes counts letters for consumers without Sekali in a plan, see letter.RoutesOf.
func (l *Letters) addRoutes(ctx context.Context, p *Plan, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	page, err := l.page(ctx, withHeaders, " WHERE id IN ?", []any{ids})
	if err != nil {
		return err
	}

	routes := letter.RoutesOf(p)
	if routes == nil {
		routes = make(map[letter.Route]int64)
		p.linkedRoutes = letter.PlannedWith(routes)
	}
	for _, one := range page {
		_, key, known := one.Message.route()
		routes[letter.Route{Queue: one.Queue, RoutingKey: key, KeyUnknown: !known}]++
	}

	return nil
}

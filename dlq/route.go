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
			if _, key, known := one.Message.route(); one.amqp {
				routes[one.ID] = letter.Route{Queue: one.Queue, RoutingKey: key, KeyUnknown: !known}
			}
		}
	}

	return routes, nil
}

package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestRedriveKeepsTheFirstRoute(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	death := func(queue, exchange, key string) any {
		return map[string]any{"queue": queue, "reason": "rejected", "exchange": exchange, "routing-keys": []any{key}}
	}
	for by, recorded := range map[string]map[string]any{
		"consumer": {wire.HeaderExchange: "shop", wire.HeaderRoutingKey: "order.paid"},
		"spring":   {"x-original-exchange": "shop", "x-original-routingKey": "order.paid"},
		"broker":   {"x-death": []any{death(queue, "shop", "order.paid"), death("later", "", "later")}},
	} {
		r.store(r.died(by, "x", recorded))
		r.redrive(all())
		sent := r.pub.take()
		if len(sent) != 1 {
			t.Fatalf("%s: %d sent", by, len(sent))
		}

		_, headers := toWire(sent[0])
		back := inbound.AMQP{Queue: queue, RoutingKey: queue, Headers: headers}
		if _, exchange, key := back.Origin(); exchange != "shop" || key != "order.paid" {
			t.Errorf("%s: exchange %q, routing key %q", by, exchange, key)
		}
	}
}

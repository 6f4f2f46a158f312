package queues

import (
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestTheTopicsOfAnArtemisQueueIncludeItsAddress(t *testing.T) {
	t.Parallel()
	for queue, want := range map[string][]string{
		"/artemis/orders::stock.orders":   {"orders", "topic://orders"},
		"/artemis:eu/orders":              {"orders", "queue://orders"},
		"/artemis/orders::legacy":         {"orders", "queue://orders", "topic://orders"},
		"/artemis/orders2::stock.orders2": nil,
		"orders::stock.orders":            nil, // on RabbitMQ
	} {
		found := topicsOf(queue, "stock", driver.Topology{})
		for _, topic := range []string{"orders", "queue://orders", "topic://orders"} {
			if found.has(topic) != slices.Contains(want, topic) {
				t.Errorf("%s has the topics %q, which is wrong about %s", queue, found, topic)
			}
		}
	}
}

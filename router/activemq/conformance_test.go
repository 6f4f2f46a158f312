package activemq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestConformance(t *testing.T) {
	for name, pubSub := range map[string]bool{"queues": false, "virtual topics": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := testkit.ActiveMQURL(t)
			brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
				return connect(t, url, activemq.Config{Service: service, PubSub: pubSub})
			}, brokertest.Config{})
		})
	}
}

package activemq_test

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestConformance(t *testing.T) { runConformance(t, "activemq", testkit.ActiveMQURL) }

func TestConformanceOnActiveMQ6(t *testing.T) { runConformance(t, "activemq6", testkit.ActiveMQ6URL) }

func runConformance(t *testing.T, serverName string, sharedURL func(testing.TB) string) {
	for name, pubSub := range map[string]bool{"queues": false, "virtual topics": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: 100 * time.Millisecond}
			switch {
			case c.Address != "":
			case testkit.Size(false, true):
				server := testkit.Start(t, serverName)
				c.Address, c.Stop, c.Start = server.URL(), server.Kill, server.Start
			default:
				c.Address = sharedURL(t)
			}

			brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
				return connect(t, c.Address, activemq.Config{Service: service, PubSub: pubSub})
			}, c)
		})
	}
}

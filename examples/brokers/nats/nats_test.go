//go:build long

package nats

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
)

func TestConformance(t *testing.T) {
	server, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(server.Stop)
	address := server.Address()

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		b, err := open(address, service, time.Second)
		testkit.Must(t, err)
		return b
	}, brokertest.Config{})
}

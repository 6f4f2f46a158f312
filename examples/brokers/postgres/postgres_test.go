package postgres

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
)

func TestConformance(t *testing.T) {
	address := testkit.NewPostgresDatabase(t)

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		b, err := Open(address, service)
		testkit.Must(t, err)
		return b
	}, brokertest.Config{})
}

package rabbit_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/brokertest"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
		if err != nil {
			t.Fatal(err)
		}

		b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{
			Topics: rabbit.PubSub(service),
			Topology: &rabbit.Topology{
				QueueType: testkit.Size("classic", "quorum"), RetrySteps: []time.Duration{100 * time.Millisecond},
			},
		})
		if err != nil {
			t.Fatal(err)
		}

		return b
	}, brokertest.Config{})
}

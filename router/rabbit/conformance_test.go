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

	c := brokertest.Config{Address: brokertest.ParentAddress(), AckTimeout: 100 * time.Millisecond}
	switch {
	case c.Address != "":
	case testkit.Size(false, true): // a server of its own takes too long for each run
		server := testkit.Start(t, "rabbitmq")
		c.Address, c.Stop, c.Start, c.Timeout = server.URL(), server.Stop, server.Start, patience
	default:
		c.Address = testkit.NewVirtualHost(t)
	}

	brokertest.Run(t, func(t *testing.T, service string) broker.Broker {
		conn, err := rabbit.NewConnection(c.Address, rabbit.ConnectionConfig{Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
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
	}, c)
}

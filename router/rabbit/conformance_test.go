package rabbit_test

import (
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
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
			Topics:   rabbit.PubSub(service),
			Topology: &rabbit.Topology{QueueType: testkit.Size("classic", "quorum")},
		})
		if err != nil {
			t.Fatal(err)
		}

		return b
	}, c)
}

// A service that moves here takes along retries, letters and held messages. Consumers on RabbitMQ restore no UUID.
func TestCopyFromAnotherBrokerHasItsFirstUUID(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "stock")
	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: slog.New(slog.DiscardHandler)})
	testkit.Must(t, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	defer b.Close()

	retry := message.NewMessage("1", nil)
	copyid.Mark(retry)
	copyid.Renew(retry)
	testkit.Must(t, b.ToQueues().PublishEach(t.Context(), "stock", retry)[0])

	if d := testkit.Take(t, ch, "stock"); d.MessageId != "1" || d.Headers[copyid.Header] != nil {
		t.Errorf("it has the message-id %q and %v", d.MessageId, d.Headers)
	}
}

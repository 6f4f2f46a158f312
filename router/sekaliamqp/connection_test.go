package sekaliamqp_test

import (
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestASubscriberSurvivesTheLostConnectionOfAnother(t *testing.T) {
	s := newShop(t)
	s.declare("orders")
	s.send("orders", 2)
	tap := testkit.NewTap(t, s.config.Connection.AmqpURI)
	s.config.Connection.AmqpURI = tap.URL
	msgs, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), "orders")
	s.must(err)
	first := receive(s, msgs)

	tap.Fail(testkit.QueueDeclare, 1)
	s.must(open(s, sekaliamqp.NewSubscriber).SubscribeInitialize("other"))
	if tap.Failed.Load() != 1 {
		t.Error("no connection was closed")
	}

	first.Ack()
	next := receive(s, msgs)
	next.Ack()
	if next.UUID != "1" {
		t.Errorf("got message %s again", next.UUID)
	}
}

// deniesTransient gives the answer of a broker that denies transient queues. Only a restart can make a real one do so.
type deniesTransient struct{ amqp.TopologyBuilder }

func (deniesTransient) BuildTopology(*client.Channel, amqp.BuildTopologyParams, amqp.Config, watermill.LoggerAdapter) error {
	return &client.Error{Code: client.InternalError, Reason: "INTERNAL_ERROR - Feature `transient_nonexcl_queues` is deprecated."}
}

func TestADeniedTransientQueueIsRefusedWithItsFix(t *testing.T) {
	s := newShop(t)
	s.config.TopologyBuilder = deniesTransient{}

	_, err := open(s, sekaliamqp.NewSubscriber).Subscribe(t.Context(), "cache")
	testkit.Says(t, fmt.Sprint(err), "transient_nonexcl_queues", "Queue.Durable")
}

func TestEachPublisherAndSubscriberOfAServiceHasOneConnection(t *testing.T) {
	s := newShop(t)
	s.declare("orders", "refunds", "booked")
	s.send("orders", 1)
	s.send("refunds", 1)
	d := s.throughDialer()

	app := s.service(service.Config{Lane: service.NoLane})
	router := s.router(app)
	publisher := open(s, sekaliamqp.NewPublisher)
	for _, topic := range []string{"orders", "refunds"} {
		subscriber := open(s, sekaliamqp.NewSubscriber)
		router.AddHandler(topic, topic, subscriber, "booked", publisher, func(*message.Message) ([]*message.Message, error) {
			return []*message.Message{message.NewMessage(topic, nil)}, nil
		})
	}
	s.must(app.Start(t.Context()))
	s.awaitDepth("booked", 2)
	s.must(app.Stop(t.Context()))

	if n := len(d.open); n != 3 {
		t.Errorf("%d connections, want 3", n)
	}
}

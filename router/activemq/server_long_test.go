//go:build long

package activemq_test

import (
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

func TestABrokerWithoutStatisticsAndXStream(t *testing.T) {
	server, log := testkit.StartStockActiveMQ(t), new(testkit.Log)
	b := connect(t, server.URL(), activemq.Config{Service: "shop", Logger: log.Logger()})
	roundTrip(t, b)

	if _, err := b.Count(t.Context(), "orders"); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("count: %v", err)
	}

	next := subscribe(t, b, "VirtualTopic.orders", broker.SubscriberConfig{})
	if err := publish(t, b, "VirtualTopic.orders", sized(1)); !errors.Is(err, broker.ErrNoRoute) {
		t.Errorf("an event for a virtual topic: %v", err)
	}

	java := jms.New(t, server.OpenWireURL())
	ids := java.SendAll("topic://VirtualTopic.orders", []jms.Message{{Kind: jms.Map, Body: map[string]any{"n": 1}}, text("lamp")})
	if got := next(); got.UUID != ids[1] {
		t.Errorf("got %q", got.Payload)
	}
	log.Line(t, ids[0], "XStream")

	const deleted = "VirtualTopic.deleted"
	messages, err := trySubscribe(t, b, deleted, broker.SubscriberConfig{})
	testkit.Must(t, err)
	java.DeleteQueue("queue://" + b.Queue(deleted))
	testkit.Until(t, "the deleted queue is read again", func() bool {
		java.Send("topic://"+deleted, text("lamp"))
		select {
		case <-messages:
			return true
		default:
			return false
		}
	})

	pubSub := connect(t, server.URL(), activemq.Config{Service: "shop", PubSub: true})
	if _, err := trySubscribe(t, pubSub, "orders", broker.SubscriberConfig{}); err == nil {
		t.Error("PubSub has started")
	} else {
		testkit.Says(t, err.Error(), "<statisticsBrokerPlugin/>", "VirtualTopic.orders")
	}
}

func TestTheSecondNodeTakesOver(t *testing.T) {
	first, queue := testkit.Start(t, "activemq"), testkit.Name(t)
	b := connect(t, first.URL()+","+testkit.ActiveMQURL(t), activemq.Config{})
	next := subscribe(t, b, queue, broker.SubscriberConfig{})
	testkit.Must(t, publish(t, b, queue, message.NewMessage("1", nil)))
	next()

	first.Kill()
	testkit.Until(t, "a publish is confirmed", func() bool { return publish(t, b, queue, message.NewMessage("2", nil)) == nil })
	if got := next(); got.UUID != "2" {
		t.Errorf("got message %q", got.UUID)
	}
	testkit.Until(t, "it is ready", func() bool { return b.Ready() == nil })
}

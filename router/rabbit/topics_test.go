package rabbit_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Two topics with one queue would each get half of the messages of the other.
func TestTopicsNeverShareAQueue(t *testing.T) {
	t.Parallel()
	names := map[string]string{}
	for preset, topics := range map[string]rabbit.Topics{
		"PubSub stock": rabbit.PubSub("stock"), "PubSub eu_stock": rabbit.PubSub("eu_stock"),
		"events, stock": rabbit.TopicExchange("events", "stock"), "billing, stock": rabbit.TopicExchange("billing", "stock"),
		"events, stock.eu": rabbit.TopicExchange("events", "stock.eu"), "a@events, stock": rabbit.TopicExchange("a@events", "stock"),
	} {
		for _, topic := range []string{"orders", "orders_eu", "eu.orders", "orders@a", "orders.*"} {
			name := topics.Queue(topic)
			if other := names[name]; name == "" || other != "" {
				t.Errorf("%s, topic %q has the queue %q of %s", preset, topic, name, other)
			}
			names[name] = preset + ", topic " + topic
		}
	}
}

// watermill-amqp has another name for the queue of such a service.
func TestPubSubDoesNotReplaceTheQueueOfWatermillSilently(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	testkit.Declare(t, testkit.Channel(t, url), nil, "orders_eu_stock")

	r := newRigAt(t, url)
	sub := r.subscriber(rabbit.SubscriberConfig{Topics: rabbit.PubSub("eu_stock"), Topology: &rabbit.Topology{}})
	r.says(fmt.Sprint(sub.SubscribeInitialize("orders")), `"orders_eu_stock"`, `"orders_eu~stock"`, "Topics.Queue")
}

// One service consumes the same routing key of two exchanges.
func TestSameRoutingKeyOfTwoExchanges(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	topology := &rabbit.Topology{}
	came := map[string]<-chan *message.Message{}
	for _, exchange := range []string{"shop", "warehouse"} {
		came[exchange] = r.subscribe(r.subscriber(rabbit.SubscriberConfig{Topics: rabbit.TopicExchange(exchange, "stock"), Topology: topology}), "placed")
	}
	for exchange := range came {
		pub := r.publisher(rabbit.PublisherConfig{Topics: rabbit.TopicExchange(exchange, "shop")})
		for range 10 {
			r.must(pub.Publish("placed", message.NewMessage(exchange, nil)))
		}
	}
	for exchange, msgs := range came {
		for range 10 {
			msg := r.receive(msgs)
			if msg.UUID != exchange {
				t.Errorf("the handler of %s got a message of %s", exchange, msg.UUID)
			}
			msg.Ack()
		}
	}
}

// Your own Topics can give two topics one queue, too.
func TestSubscriberRefusesTwoTopicsOfOneQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	topics := rabbit.TopicExchange("events", "")
	topics.Queue = func(string) string { return "stock" }
	sub := r.subscriber(rabbit.SubscriberConfig{Topics: topics, Topology: &rabbit.Topology{}})
	r.subscribe(sub, "placed")
	r.subscribe(sub, "placed")
	_, err := sub.Subscribe(context.Background(), "cancelled")
	if err == nil {
		t.Fatal("the second topic was accepted")
	}
	r.says(err.Error(), `"placed"`, `"cancelled"`, `"stock"`, "Topics.Queue")
}

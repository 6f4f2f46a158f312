package rabbit_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestNothingIsDeclaredWithoutTopology(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	pub := r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("s")})
	sub := r.subscriber(rabbit.SubscriberConfig{Topics: rabbit.PubSub("s")})
	if err := pub.Publish("events", numbered(1)...); !errors.Is(err, rabbit.ErrNoExchange) {
		t.Errorf("publish: %v", err)
	}
	if err := sub.SubscribeInitialize("events"); !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("initialize: %v", err)
	}
	var queues []any
	r.manage("GET", "/api/queues/"+r.vhost(), &queues)
	if len(queues) != 0 {
		t.Errorf("queues were declared: %v", queues)
	}
}

func TestPresetsRouteAsTheTableSays(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	topology := &rabbit.Topology{}
	for name, c := range map[string]struct {
		topics    func(service string) rabbit.Topics
		subscribe string
		queue     string
	}{
		"queues":         {func(string) rabbit.Topics { return rabbit.Queues() }, "orders.paid", "orders.paid"},
		"pub/sub":        {rabbit.PubSub, "orders.paid", "orders.paid_stock"},
		"topic exchange": {func(s string) rabbit.Topics { return rabbit.TopicExchange("events", s) }, "orders.*", "stock.orders.*@events"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			sub := r.subscriber(rabbit.SubscriberConfig{Topics: c.topics("stock"), Topology: topology})
			other := r.subscriber(rabbit.SubscriberConfig{Topics: c.topics("mail"), Topology: topology})
			msgs := r.subscribe(sub, c.subscribe)
			if name != "queues" {
				r.must(other.SubscribeInitialize(c.subscribe))
			}
			pub := r.publisher(rabbit.PublisherConfig{Topics: c.topics("any"), Topology: topology})
			r.must(pub.Publish("orders.paid", numbered(1)...))
			msg := r.receive(msgs)
			if d, _ := inbound.AMQPOf(msg.Context()); d.Queue != c.queue {
				t.Errorf("came from queue %q, want %q", d.Queue, c.queue)
			}
			msg.Ack()
			if name != "queues" {
				r.receive(r.subscribe(other, c.subscribe)).Ack()
			}
		})
	}
}

func TestExistingQueuesAreUsedAsTheyAre(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(amqp.Table{"x-max-length": int32(7)}) // classic
	r.send(q, amqp.Publishing{MessageId: "m"})
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	r.receive(r.subscribe(sub, q)).Ack()
	if text := r.log.String(); !strings.Contains(text, "argument=x-") || !strings.Contains(text, q) {
		t.Errorf("the difference is not logged:\n%s", text)
	}
	r.must(r.conn.FindQueue(context.Background(), rabbit.DeadLetterQueue(q)))
}

// A subscriber that only created queues leaves a connection that nothing uses. Operators need not know that it is lost.
func TestLostConnectionWithoutSubscribersIsNoError(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	r.must(sub.SubscribeInitialize(testkit.Name(t)))
	r.must(sub.Close())
	r.cut(rabbit.Consume)
	r.eventually("the loss is logged", func() bool { return strings.Contains(r.log.String(), "no subscriber is open") })
	if strings.Contains(r.log.String(), "level=ERROR") {
		t.Errorf("the log:\n%s", r.log.String())
	}
}

// A queue with other arguments is used. That is logged once, with the fix.
func TestQueueWithOtherArgumentsIsLoggedOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.queue(amqp.Table{"x-max-length": 100})
	topology := &rabbit.Topology{}
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: topology})
	r.must(sub.SubscribeInitialize(q))
	r.subscribe(sub, q)
	r.must(r.publisher(rabbit.PublisherConfig{Topology: topology}).Publish(q, message.NewMessage("m", nil)))
	const said = "the queue exists with other arguments"
	if n := r.log.Count(said); n != 1 {
		t.Errorf("logged %d times:\n%s", n, r.log.String())
	}
	for _, word := range []string{"level=WARN", "argument=x-", "sekali inbox check --management URL", q} {
		if !strings.Contains(r.log.String(), word) {
			t.Errorf("the log does not say %q:\n%s", word, r.log.String())
		}
	}
}

// A message that kills its readers becomes a dead letter at the delivery limit.
func TestMessageOverTheDeliveryLimitBecomesADeadLetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	q := testkit.Name(t)
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{DeliveryLimit: 2}})
	r.must(sub.SubscribeInitialize(q))
	r.send(q, everything())
	// Every broker counts readers that die with the message.
	r.eventually("the message is dead-lettered", func() bool {
		ch := r.channel()
		_, ok, err := ch.Get(q, false)
		r.must(err)
		r.must(ch.Close())
		return !ok && r.ready(rabbit.DeadLetterQueue(q)) == 1
	})
	// Readers of the dead letter queue that die do not remove it.
	for range 30 {
		ch := r.channel()
		_, _, err := ch.Get(rabbit.DeadLetterQueue(q), false)
		r.must(err)
		r.must(ch.Close())
	}
	r.eventually("the dead letter is still there", func() bool { return r.ready(rabbit.DeadLetterQueue(q)) == 1 })
}

func TestNewSubscriberNamesWrongSettings(t *testing.T) {
	t.Parallel()
	_, err := rabbit.NewSubscriber(nil, rabbit.SubscriberConfig{
		Concurrency: 5, Prefetch: 2, CloseTimeout: -1, RequeueDelay: -1,
		Topology: &rabbit.Topology{QueueType: "odd"},
		Topics:   rabbit.Topics{Queue: func(string) string { return "" }},
	})
	for _, field := range []string{"connection", "Prefetch", "CloseTimeout", "RequeueDelay", "QueueType", "Topics"} {
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%s is not named in: %v", field, err)
		}
	}
}

package rabbit_test

import (
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestANameInTheBrokersReplyDecidesNothing(t *testing.T) {
	t.Parallel()
	r := newRig(t)

	r.declare("queue limit", nil) // with other arguments than the topology's
	sub := r.subscriber(rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	if err := sub.SubscribeInitialize("queue limit"); err != nil {
		t.Errorf("an existing queue: %v", err)
	}

	if err := r.conn.FindQueue(t.Context(), "due to timeout"); !errors.Is(err, rabbit.ErrNoQueue) {
		t.Errorf("a missing queue: %v", err)
	}

	r.must(r.raw.ExchangeDeclare("message size", amqp.ExchangeFanout, true, false, true, false, nil)) // internal
	err := r.publisher(rabbit.PublisherConfig{Topics: rabbit.PubSub("s")}).Publish("message size", message.NewMessage("m", nil))
	if !errors.Is(err, rabbit.ErrRefused) {
		t.Errorf("an exchange that refuses: %v", err)
	}
}

//go:build long

package contract

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// decorator is a user's wrapper of a transport, as for tracing. It reports what passes through it.
type decorator struct{ broker.Broker }

func (d decorator) Unwrap() broker.Broker { return d.Broker }

func (d decorator) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	inner, err := d.Broker.Subscriber(c)
	if err != nil {
		return nil, err
	}

	return message.MessageTransformSubscriberDecorator(func(msg *message.Message) {
		delivery, _ := broker.DeliveryOf(msg.Context())
		reportPassage("from", delivery.Queue, msg)
	})(inner)
}

func (d decorator) ToTopics() broker.Publisher {
	return decoratedPublisher{d.Broker.ToTopics(), "to topic"}
}

func (d decorator) ToQueues() broker.Publisher {
	return decoratedPublisher{d.Broker.ToQueues(), "to queue"}
}

// Declare overrides one optional interface. Sekali must find the others through Unwrap.
func (d decorator) Declare(ctx context.Context, topic, queue string) error {
	fmt.Println("decorator: declare", queue)
	if inner, ok := broker.As[broker.Declarer](d.Broker); ok {
		return inner.Declare(ctx, topic, queue)
	}

	return nil
}

type decoratedPublisher struct {
	inner     broker.Publisher
	direction string
}

func (p decoratedPublisher) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	for _, msg := range msgs {
		reportPassage(p.direction, topic, msg)
	}

	return p.inner.PublishEach(ctx, topic, msgs...)
}

func reportPassage(direction, name string, msg *message.Message) {
	var j job
	json.Unmarshal(msg.Payload, &j) // a bad message has no ID
	fmt.Println("decorator:", direction, name, j.ID)
}

// checkDecorator fails if Sekali has bypassed the decorator.
func checkDecorator(b *bank) {
	wantReport := func(format string, args ...any) {
		if report := fmt.Sprintf(format, args...); b.reported("decorator: "+report) == 0 {
			b.t.Fatalf("the decorator has not seen %q", report)
		}
	}

	for _, handler := range []string{jobs.Name, done.Name} {
		queue := b.queue(handler)
		wantReport("declare %s\n", queue)
		for id := range b.effects(handler) {
			wantReport("from %s %s\n", queue, id)
		}
	}
	for id := range b.effects(done.Name) {
		wantReport("to topic %s %s\n", b.settings.Prefix+done.Name, id)
	}
}

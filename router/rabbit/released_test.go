package rabbit_test

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

type enveloping struct{ rabbit.DefaultMarshaler }

func (enveloping) Marshal(*message.Message) (amqp.Publishing, error) {
	return amqp.Publishing{Body: []byte("envelope")}, nil
}

func TestLettersKeepTheirRouteAndMarshaler(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, q := range []string{"bound", "dead", "unbound"} {
		r.declare(q, nil)
	}
	r.must(r.raw.ExchangeDeclare("dead", "fanout", true, false, false, false, nil))
	r.must(r.raw.QueueBind("bound", "", "dead", false, nil))
	r.must(r.raw.QueueBind("bound", "dead", "amq.topic", false, nil))

	for body, c := range map[string]rabbit.PublisherConfig{
		"body":     {Topics: rabbit.PubSub("s")},
		"envelope": {Topics: rabbit.TopicExchange("amq.topic", "s"), Marshaler: enveloping{}},
	} {
		pub := r.publisher(c)
		for _, tt := range []struct{ header, topic, queue string }{
			{wire.HeaderAttempt, "dead", "bound"}, {wire.HeaderAttempt, "unbound", "unbound"},
			{wire.HeaderRedrive, "dead", "dead"},
		} {
			ctx, msg := letter.ToQueue(t.Context(), tt.topic), message.NewMessage("1", []byte("body"))
			msg.Metadata.Set(tt.header, "1")
			r.must(pub.PublishEach(ctx, tt.topic, msg)[0])

			if d, _, err := r.raw.Get(tt.queue, true); string(d.Body) != body || d.Headers[tt.header] != "1" {
				t.Errorf("%v: got %q with %v, want %q: %v", tt, d.Body, d.Headers, body, err)
			}
		}

		if pub.PublishEach(letter.ToQueue(t.Context(), "nowhere"), "nowhere", numbered(1)...)[0] == nil {
			t.Error("a letter was dropped")
		}
	}
}

func TestOwnFingerprintIgnoresRouteAndGuessedTypes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	box := r.inbox(inbox.Hooks{})
	c := middleware.Config{Consumer: "orders", Queue: "orders"}
	c.Fingerprint = func(msg *message.Message) []byte {
		if len(msg.Metadata) != 3 {
			t.Errorf("want only the headers: %v", msg.Metadata)
		}
		return inbox.Fingerprint(msg.Payload)
	}
	once, err := stack.NewIdempotent(box, c)
	r.must(err)
	runs := 0
	handle := once.Middleware(func(*message.Message) ([]*message.Message, error) {
		runs++
		return nil, nil
	})

	for _, via := range []string{"a", "b"} {
		headers := amqp.Table{"event_id": "1", "name": via, "type": via}
		msg, err := rabbit.DefaultMarshaler{}.Unmarshal(amqp.Delivery{Exchange: via, RoutingKey: via, Headers: headers})
		r.must(err)
		_, err = handle(msg)
		r.must(err)
	}
	if runs != 1 {
		t.Errorf("%d runs, want a duplicate", runs)
	}
}

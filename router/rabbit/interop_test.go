package rabbit_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// producer is a message of another client. Java's int, long, String, Boolean and byte[] are
// Go's int32, int64, string, bool and []byte on the wire.
type producer struct {
	name string
	rule string // of the key; "" is the default
	send func(r *rig, queue string)
	key  string
	meta map[string]string // what a Watermill handler sees of it
}

func plainly(p amqp.Publishing) func(r *rig, queue string) {
	return func(r *rig, queue string) { r.send(queue, p) }
}

var placed = time.Date(2023, 11, 14, 22, 13, 20, 0, time.UTC)

// trace is as long as RepublishMessageRecoverer lets it be: frame_max less 20,000.
var trace = "org.springframework.amqp.rabbit.support.ListenerExecutionFailedException: Listener threw exception\n" +
	strings.Repeat("\tat com.example.Orders.place(Orders.java:42)\n", 2465)

var producers = []producer{
	{
		// A message of RabbitTemplate with Jackson2JsonMessageConverter and
		// createMessageIds, which failed in a Spring listener, was published to an
		// error queue with the stack trace, and was moved here by hand. Names and
		// headroom: spring-amqp, RepublishMessageRecoverer.java and
		// DefaultClassMapper.java.
		name: "Spring AMQP", key: "6f9619ff-8b86-d011-b42d-00c04fc964ff",
		send: plainly(amqp.Publishing{
			ContentType: "application/json", ContentEncoding: "UTF-8", DeliveryMode: 2,
			MessageId: "6f9619ff-8b86-d011-b42d-00c04fc964ff", Body: []byte(`{"id":1}`),
			Headers: amqp.Table{
				"__TypeId__": "com.example.OrderPlaced", "x-exception-stacktrace": trace, "x-exception-message": "no stock",
				"x-original-exchange": "orders", "x-original-routingKey": "orders.placed",
				"x-death": []any{amqp.Table{"count": int64(1), "reason": "rejected", "queue": "stock", "time": placed, "exchange": "orders", "routing-keys": []any{"orders.placed"}}},
			},
		}),
		meta: map[string]string{"__TypeId__": "com.example.OrderPlaced", wire.MetadataContentType: "application/json", "x-exception-message": "no stock"},
	},
	{
		// RabbitMQ's JMS client to a destination of AMQP: rabbitmq-jms-client,
		// RMQMessage.toAmqpHeaders; user properties as they are. It sets no message-id.
		name: "RabbitMQ JMS client", key: "ID:0c2a5a9e-7b0f-4a8e-9a57-4c1d6f0f6a11",
		send: plainly(amqp.Publishing{
			ContentType: "application/octet-stream", DeliveryMode: 2, Priority: 4, Body: []byte("lamp"),
			Headers: amqp.Table{
				"JMSMessageID": "ID:0c2a5a9e-7b0f-4a8e-9a57-4c1d6f0f6a11", "JMSDeliveryMode": "PERSISTENT", "JMSPriority": int32(4),
				"JMSTimestamp": int64(1700000000123), "JMSType": "TextMessage", "tries": int16(1), "flag": int8(1), "weight": float32(0.5),
			},
		}),
		meta: map[string]string{"JMSType": "TextMessage", "JMSTimestamp": "1700000000123", wire.MetadataPriority: "4"},
	},
	{
		// A property of JMS that the sender set for us: a name that JMS allows.
		name: "JMS with event_id", key: "e-77",
		send: plainly(amqp.Publishing{Body: []byte("lamp"), Headers: amqp.Table{"JMSMessageID": "ID:1", "event_id": "e-77"}}),
	},
	{
		// cloudevents/spec, AMQP protocol binding 1.0.2, 3.1.4, as RabbitMQ 4 hands
		// application properties on.
		name: "CloudEvents, binary", key: inbox.FrameKey("/mycontext/subcontext", "1234-1234-1234"),
		send: plainly(amqp.Publishing{
			ContentType: "application/json; charset=utf-8", MessageId: "not the id of the event", Body: []byte(`{"id":1}`),
			Headers: amqp.Table{
				"cloudEvents:specversion": "1.0", "cloudEvents:type": "com.example.someevent", "cloudEvents:time": placed,
				"cloudEvents:id": "1234-1234-1234", "cloudEvents:source": "/mycontext/subcontext",
			},
		}),
		meta: map[string]string{"cloudEvents:time": "2023-11-14T22:13:20Z"},
	},
	{
		// 3.2.4 of the same.
		name: "CloudEvents, structured", rule: "cloudevents", key: inbox.FrameKey("/mycontext", "A234"),
		send: plainly(amqp.Publishing{
			ContentType: "application/cloudevents+json; charset=utf-8",
			Body:        []byte(`{"specversion":"1.0","type":"com.example.someevent","id":"A234","source":"/mycontext","data":{"id":1}}`),
		}),
	},
	{
		// Python's pika 1.2.0, byte for byte: pika.BasicProperties(content_type=...,
		// headers={'text': 'grün', 'small': 7, 'negative': -7, 'big': 1 << 40, 'yes':
		// True, 'nothing': None, 'price': Decimal('12.34'), 'raw': b'\x00\xff', 'at':
		// datetime(...), 'list': [1, 'a', [True]], 'nested': {'deep': {'n': 1}}},
		// delivery_mode=2, correlation_id='c-1', message_id='order-1', ...), written
		// down from pika.frame.Header.marshal.
		name: "Python pika", key: "order-1",
		send: func(r *rig, queue string) { r.sendFrames(queue, pikaHeader, []byte(`{"id": 1}`)) },
		meta: map[string]string{
			"text": "grün", "small": "7", "negative": "-7", "big": "1099511627776", "yes": "true", "price": "12.34", "raw": "\x00\xff",
			"at": "2023-11-14T22:13:20Z", wire.MetadataCorrelation: "c-1", rabbit.MetadataType: "order.placed",
			wire.MetadataAppID: "shop", wire.MetadataTimestamp: "2023-11-14T22:13:20Z",
		},
	},
	{
		name: "Python pika, business key", rule: "header:event_id, json:/id", key: "1",
		send: func(r *rig, queue string) { r.sendFrames(queue, pikaHeader, []byte(`{"id": 1}`)) },
	},
}

const pikaHeader = `
	003c00000000000000000009b4e8106170706c69636174696f6e2f6a736f6e000000a0047465787453000000056772c3bc6e
	05736d616c6c4900000007086e6567617469766549fffffff9036269676c0000010000000000037965737401076e6f746869
	6e67560570726963654402000004d203726177780000000200ff02617454000000006553f100046c69737441000000124900
	00000153000000016141000000027401066e6573746564460000001104646565704600000007016e49000000010203632d31
	076f726465722d31000000006553f1000c6f726465722e706c616365640473686f70`

// A consumer runs handle for the messages of a queue, until the test ends. An empty rule is the default key.
type consumer func(r *rig, queue, rule string, hooks inbox.Hooks, handle func(message.Metadata))

// Each message of each producer is sent twice and handled once, under its own key, by the middleware and by a service.
func TestMessagesOfOtherClientsAreHandledOnce(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	for _, p := range producers {
		t.Run(p.name+"/middleware", func(t *testing.T) { p.isHandledOnce(newRigAt(t, url), inMiddleware) })
		t.Run(p.name+"/service", func(t *testing.T) { p.isHandledOnce(newRigAt(t, url), inService) })
	}
}

func (p producer) isHandledOnce(r *rig, consume consumer) {
	queue := r.queue(nil)
	hooks, events := recordEvents()
	var runs atomic.Int64
	consume(r, queue, p.rule, hooks, func(metadata message.Metadata) {
		runs.Add(1)
		for name, want := range p.meta {
			if metadata[name] != want {
				r.Errorf("metadata %q is %q, want %q", name, metadata[name], want)
			}
		}
	})

	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		p.send(r, queue)
		if e := r.nextEvent(events); e.Outcome != want || e.Claim.Key != p.key {
			r.Fatalf("%s under the key %q, want %s under %q (%v)", e.Outcome, e.Claim.Key, want, p.key, e.Err)
		}
	}
	if n := runs.Load(); n != 1 {
		r.Errorf("the handler ran %d times", n)
	}
}

func inMiddleware(r *rig, queue, rule string, hooks inbox.Hooks, handle func(message.Metadata)) {
	r.Helper()
	var config middleware.Config
	if rule != "" {
		key, err := inbox.ParseKey(rule)
		r.must(err)
		config.Key = key
	}
	once, err := stack.NewIdempotent(r.inbox(hooks), config)
	r.must(err)

	mill := message.NewDefaultRouter(nil)
	mill.AddConsumerHandler("h", queue, r.subscriber(rabbit.SubscriberConfig{}), func(msg *message.Message) error {
		handle(msg.Metadata)
		return nil
	}).AddMiddleware(once.Middleware)
	testkit.Run(r, mill.Run, mill.Running())
}

func inService(r *rig, queue, rule string, hooks inbox.Hooks, handle func(message.Metadata)) {
	r.Helper()
	app := r.service(r.url, service.Config{Hooks: hooks})
	service.Handle(app, service.Topic[[]byte]{Name: queue}, func(ctx context.Context, _ []byte) error {
		handle(service.Metadata(ctx))
		return nil
	}, service.Options{Key: rule})
	testkit.Serve(r, app)
}

// A dead letter keeps headers that nearly fill a frame, also when its redrive adds ours.
func TestDeadLetterKeepsLargeHeadersOfSpring(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t)
	queue := r.queue(nil)
	app := r.service(r.url, service.Config{})
	service.Handle(app, service.Topic[[]byte]{Name: queue}, func(context.Context, []byte) error {
		return inbox.Permanent(errors.New(strings.Repeat("the order cannot be placed; ", 1000)))
	}, service.Options{})
	stop := testkit.Serve(t, app)

	producers[0].send(r, queue)
	dead := r.firstLetter(app)
	r.says(dead.Error, "the order cannot be placed")
	stop()

	redrive := dlq.RedriveConfig{Filter: dlq.Filter{Queue: queue}}
	_, err := app.Letters().Redrive(t.Context(), r.publisher(rabbit.PublisherConfig{}).ToQueues(), redrive)
	r.must(err)
	if got, _ := r.get(queue); got.Headers["x-exception-stacktrace"] != trace {
		t.Errorf("the stack trace is lost, and these headers are dropped: %v", got.Headers[wire.HeaderDropped])
	}
}

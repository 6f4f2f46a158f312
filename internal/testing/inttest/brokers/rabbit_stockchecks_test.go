package brokers

import (
	"cmp"
	"fmt"
	"maps"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestBothAdaptersRefuseTheAMQPSubscribersThatLoseMessages(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	type embedding struct{ wamqp.DefaultMarshaler }
	unlimited := amqp091.Table{"x-queue-type": "quorum", "x-delivery-limit": -1}

	for name, c := range map[string]struct {
		marshaler        wamqp.Marshaler
		arguments        amqp091.Table
		noRequeue        bool
		refusal, warning string
	}{
		"default":     {marshaler: wamqp.DefaultMarshaler{}, arguments: unlimited, refusal: "rabbit.TextHeaders"},
		"correlating": {marshaler: &wamqp.CorrelatingMarshaler{}, arguments: unlimited, refusal: "rabbit.TextHeaders"},
		"untyped":     {marshaler: wamqp.CorrelatingMarshaler{}, refusal: "rabbit.TextHeaders"},
		"embedded":    {marshaler: embedding{}, arguments: unlimited, warning: "loses"},
		"wrapped":     {marshaler: rabbit.TextHeaders(embedding{}), arguments: unlimited},
		"limited":     {marshaler: rabbit.DefaultMarshaler{}, arguments: amqp091.Table{"x-queue-type": "quorum"}, refusal: "delivery-limit"},
		"no requeue":  {marshaler: rabbit.DefaultMarshaler{}, noRequeue: true, refusal: "NoRequeueOnNack"},
	} {
		t.Run(name, func(t *testing.T) {
			config := wamqp.NewDurableQueueConfig(url)
			config.Marshaler = c.marshaler
			config.Queue.Arguments = c.arguments
			publisher, err := sekaliamqp.NewPublisher(config, nil)
			testkit.Must(t, err)
			config.Consume.NoRequeueOnNack = c.noRequeue
			subscriber, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
			testkit.Must(t, err)

			warnings, err := watermillcheck.Application{
				Handlers: []watermillcheck.Handler{{Subscriber: subscriber}}, Unordered: true,
			}.CheckPubSubs()
			says(t, err, cmp.Or(c.refusal, "<nil>"))
			testkit.Says(t, fmt.Sprint(warnings), cmp.Or(c.warning, "[]"))

			var log testkit.Log
			b, err := pubsub.New(publisher, func(pubsub.Subscription) (message.Subscriber, error) { return subscriber, nil },
				pubsub.Config{Name: "amqp", Service: "shop", Queues: pubsub.InDatabase, Logger: log.Logger()})
			testkit.Must(t, err)
			defer b.Close()
			adapted, err := b.Subscriber(broker.SubscriberConfig{})
			testkit.Must(t, err)
			defer adapted.Close()

			_, err = adapted.Subscribe(t.Context(), name)
			says(t, err, cmp.Or(c.refusal, "<nil>"))
			testkit.Says(t, log.String(), c.warning)
			if log.Count("level=WARN") != len(warnings) {
				t.Errorf("want %d warnings:\n%s", len(warnings), &log)
			}
		})
	}
}

func TestEachEntryPointRefusesTheAMQPPublishersThatLoseMessages(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)

	for refusal, publish := range map[string]wamqp.PublishConfig{
		"set Publish.ConfirmDelivery in": {},
		"with Publish.Transactional":     {Transactional: true},
		"use sekaliamqp.NewPublisher":    {ConfirmDelivery: true},
	} {
		config := wamqp.NewDurableQueueConfig(url)
		config.Publish.Transactional = publish.Transactional
		config.Publish.ConfirmDelivery = publish.ConfirmDelivery
		publisher, err := wamqp.NewPublisher(config, watermill.NopLogger{})
		testkit.Must(t, err)
		t.Cleanup(func() { _ = publisher.Close() })

		_, err = watermillcheck.Application{Publishers: map[string]message.Publisher{"events": publisher}}.CheckPubSubs()
		says(t, err, refusal)

		unused := func(pubsub.Subscription) (message.Subscriber, error) { panic("unused") }
		_, err = pubsub.New(publisher, unused, pubsub.Config{Name: "amqp", Service: "shop"})
		says(t, err, refusal)

		trusted := middleware.Trust(publisher)
		err = trusted.PublishEach(t.Context(), "orders", message.NewMessage("1", nil))[0]
		says(t, err, refusal)
		if result := broker.ResultOf(err); result != broker.NotSent {
			t.Errorf("the message is %v, but it must wait for the fix", result)
		}
	}
}

func TestTheStartChecksTheChannelPool(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	byTopic := func(topic string, _ *message.Message) string { return topic }

	for name, c := range map[string]struct {
		pool, warnings int
		lane           func(string, *message.Message) string
		refusal        string
	}{
		"no pool":              {warnings: 1},
		"the guide":            {pool: 64},
		"the guide with lanes": {pool: 64, lane: byTopic},
		"lanes without a pool": {lane: byTopic},
		"too few for lanes":    {pool: 16, lane: byTopic, refusal: "ChannelPoolSize"},
	} {
		t.Run(name, func(t *testing.T) {
			config := wamqp.NewDurableQueueConfig(url)
			config.Publish.ConfirmDelivery = true
			config.Publish.ChannelPoolSize = c.pool
			publisher, err := wamqp.NewPublisher(config, watermill.NopLogger{})
			testkit.Must(t, err)

			var log testkit.Log
			db := testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
			app, err := service.Open(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), service.Watermill, service.Config{
				Name: "shop", Migrate: true, Keep: service.Day, SendLane: c.lane, AllowLoss: service.LossUnrouted, Logger: log.Logger(),
			})
			testkit.Must(t, err)
			defer app.Close()
			app.Publisher("events", publisher)

			says(t, app.Start(t.Context()), cmp.Or(c.refusal, "<nil>"))
			if c.refusal == "" && (log.Count("level=WARN") != c.warnings || log.Count("ChannelPoolSize") != c.warnings) {
				t.Errorf("want %d warnings:\n%s", c.warnings, &log)
			}
		})
	}
}

// numbered takes its UUID from an integer header.
type numbered struct{ wamqp.DefaultMarshaler }

func (n numbered) Unmarshal(d amqp091.Delivery) (*message.Message, error) {
	number, _ := d.Headers["number"].(int32)
	delete(d.Headers, "number")
	d.Headers[rabbit.UUIDHeader] = fmt.Sprint(number)

	return n.DefaultMarshaler.Unmarshal(d)
}

func TestTextHeadersConvertsOnlyForAMarshalerThatFails(t *testing.T) {
	d := amqp091.Delivery{Headers: amqp091.Table{
		"number": int32(7), "x-first-death-queue": "wait",
		"x-delivery-count": int64(1), "x-acquired-count": int64(1), "x-death": []any{amqp091.Table{}},
	}}
	read := func(inner rabbit.Marshaler) string {
		msg, err := rabbit.TextHeaders(inner).Unmarshal(d)
		testkit.Must(t, err)
		return fmt.Sprintf("%q %v", msg.UUID, msg.Metadata)
	}
	testkit.Says(t, read(numbered{}), `"7" map[x-first-death-queue:wait]`)

	maps.Copy(d.Headers, amqp091.Table{
		rabbit.UUIDHeader: []byte("u"), "price": amqp091.Decimal{Scale: 1, Value: 15}, "none": nil, "table": amqp091.Table{},
	})
	testkit.Says(t, read(wamqp.DefaultMarshaler{}), `"u" map[number:7 price:1.5 x-first-death-queue:wait]`)
}

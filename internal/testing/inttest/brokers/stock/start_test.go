//go:build long

package stock_test

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestTheStartChecksAMQP(t *testing.T) {
	url := testkit.RabbitMQ(t)
	sub := func(change func(c *amqp.Config)) message.Subscriber {
		c := amqp.NewDurableQueueConfig(url)
		c.Marshaler = rabbit.DefaultMarshaler{}
		change(&c)
		s, err := amqp.NewSubscriber(c, watermill.NopLogger{})
		return closeAtEnd(t, s, err)
	}
	named := func(name amqp.QueueNameGenerator) message.Subscriber {
		return sub(func(c *amqp.Config) { c.Queue.GenerateName = name })
	}
	pub := func(confirm, transactional bool) message.Publisher {
		c := amqp.NewDurableQueueConfig(url)
		c.Publish.ConfirmDelivery = confirm
		c.Publish.ChannelPoolSize = 1
		c.Publish.Transactional = transactional
		p, err := amqp.NewPublisher(c, watermill.NopLogger{})
		return closeAtEnd(t, p, err)
	}
	plain := named(amqp.GenerateQueueNameTopicName)
	suffixed := named(amqp.GenerateQueueNameTopicNameWithSuffix("a"))
	constant := named(amqp.GenerateQueueNameConstant("a"))
	custom := named(strings.ToUpper)
	stream := sub(func(c *amqp.Config) { c.Queue.Arguments = map[string]any{"x-queue-type": "stream"} })

	for name, c := range map[string]startCase{
		"exclusive":    {subscribers: reading(sub(func(c *amqp.Config) { c.Queue.Exclusive = true })), refusal: "Exclusive"},
		"auto-delete":  {subscribers: reading(sub(func(c *amqp.Config) { c.Queue.AutoDelete = true })), refusal: "AutoDelete"},
		"no requeue":   {subscribers: reading(sub(func(c *amqp.Config) { c.Consume.NoRequeueOnNack = true })), refusal: "NoRequeue"},
		"only reader":  {subscribers: reading(sub(func(c *amqp.Config) { c.Consume.Exclusive = true }))},
		"marshaler":    {subscribers: reading(sub(func(c *amqp.Config) { c.Marshaler = amqp.DefaultMarshaler{} })), refusal: "rabbit."},
		"one queue":    {subscribers: reading(plain, named(amqp.GenerateQueueNameTopicName)), refusal: "compete"},
		"one suffix":   {subscribers: reading(suffixed, suffixed), refusal: "compete"},
		"one constant": {subscribers: reading(constant, constant), refusal: "compete"},
		"two suffixes": {subscribers: reading(suffixed, named(amqp.GenerateQueueNameTopicNameWithSuffix("b")))},
		"own names":    {subscribers: reading(custom, custom), refusal: "compete"},
		"equal names":  {subscribers: reading(custom, named(amqp.GenerateQueueNameConstant("ORDERS"))), refusal: "compete"},
		"stream":       {subscribers: reading(stream, stream)},
		"workers":      {subscribers: reading(plain, plain), consumer: "shop"},
		"two queues":   {subscribers: reading(plain, suffixed), consumer: "shop", warning: "own Consumer"},
		"no confirms":  {publisher: pub(false, false), allowed: watermillcheck.LossUnrouted, refusal: "ConfirmDelivery"},
		"confirms":     {publisher: pub(true, false), refusal: "sekaliamqp.NewPublisher"},
		"unrouted":     {publisher: pub(true, false), allowed: watermillcheck.LossUnrouted},
		"transactions": {publisher: pub(false, true), allowed: watermillcheck.LossUnrouted, refusal: "ConfirmDelivery"},
	} {
		t.Run(name, c.run)
	}
}

func TestTheStartChecksKafka(t *testing.T) {
	brokers := []string{strings.TrimPrefix(testkit.KafkaURL(t), "kafka://")}
	sub := func(group string) message.Subscriber {
		c := kafka.SubscriberConfig{Brokers: brokers, ConsumerGroup: group, Unmarshaler: kafka.DefaultMarshaler{}}
		s, err := kafka.NewSubscriber(c, nil)
		return closeAtEnd(t, s, err)
	}
	pub := func(acks sarama.RequiredAcks) message.Publisher {
		c := kafka.PublisherConfig{Brokers: brokers, Marshaler: kafka.DefaultMarshaler{}}
		c.OverwriteSaramaConfig = kafka.DefaultSaramaSyncPublisherConfig()
		c.OverwriteSaramaConfig.Version = sarama.V2_8_0_0
		c.OverwriteSaramaConfig.Producer.RequiredAcks = acks
		p, err := kafka.NewPublisher(c, nil)
		return closeAtEnd(t, p, err)
	}
	type decorator struct {
		message.Subscriber
		other message.Subscriber
	}

	for name, c := range map[string]startCase{
		"no group":     {subscribers: reading(decorator{sub(""), nil}), refusal: "ConsumerGroup"},
		"maybe unused": {subscribers: reading(decorator{sub("a"), sub("")}), warning: "ConsumerGroup"},
		"no lane":      {subscribers: reading(sub("a")), noLane: true, refusal: "kafka.MessageKeyFromCtx"},
		"one group":    {subscribers: reading(sub("a"), sub("a")), refusal: "compete"},
		"decorated":    {subscribers: reading(sub("a"), decorator{sub("a"), nil}), warning: "may compete"},
		"two groups":   {subscribers: reading(sub("a"), sub("b"))},
		"one consumer": {subscribers: reading(sub("a"), sub("b")), consumer: "shop", refusal: "own copy"},
		"hidden funcs": {subscribers: reading(sub("a"), sub("a")), consumer: "shop", fn: consumerFunc(), warning: "only one handles"},
		"no acks":      {publisher: pub(sarama.NoResponse), refusal: "WaitForAll"},
		"leader's ack": {publisher: pub(sarama.WaitForLocal), refusal: "WaitForAll"},
		"failovers":    {publisher: pub(sarama.WaitForLocal), allowed: watermillcheck.LossOnFailover},
		"all acks":     {publisher: pub(sarama.WaitForAll)},
	} {
		t.Run(name, c.run)
	}
}

func TestTheStartChecksRedisAndGoChannel(t *testing.T) {
	client := redis.NewClient(&redis.Options{Addr: testkit.ClosedAddress(t)})
	sub := func(group string) message.Subscriber {
		s, err := redisstream.NewSubscriber(redisstream.SubscriberConfig{Client: client, ConsumerGroup: group}, nil)
		return closeAtEnd(t, s, err)
	}

	for name, c := range map[string]startCase{
		"no group":     {subscribers: reading(sub("")), refusal: "ConsumerGroup"},
		"said once":    {subscribers: reading(sub(""), sub("")), refusal: `handler "handler0", handler "handler1": each`},
		"one group":    {subscribers: reading(sub("a"), sub("a")), refusal: "compete"},
		"two groups":   {subscribers: reading(sub("a"), sub("b"))},
		"GoChannel":    {publisher: gochannel.NewGoChannel(gochannel.Config{}, nil), refusal: "durable"},
		"no lane":      {subscribers: reading(sub("a")), noLane: true, refusal: "service.LossOfOrder"},
		"a lane":       {subscribers: reading(sub("a")), hasLane: true, refusal: "service.LossOfOrder"},
		"one instance": {subscribers: reading(sub("a")), hasLane: true, allowed: watermillcheck.LossOfOrder},
	} {
		t.Run(name, c.run)
	}
}

// startCase has a handler for each subscriber, all of one topic. Without a refusal or warning, it expects none.
type startCase struct {
	subscribers      []message.Subscriber
	publisher        message.Publisher
	consumer         string
	fn               message.HandlerFunc
	noLane, hasLane  bool
	allowed          watermillcheck.Loss
	refusal, warning string
}

// consumerFunc returns what a router makes of the argument of AddConsumerHandler.
func consumerFunc() message.HandlerFunc {
	r := message.NewDefaultRouter(nil)
	r.AddConsumerHandler("a", "orders", nil, func(*message.Message) error { return nil })

	return r.Handlers()["a"]
}

func reading(subscribers ...message.Subscriber) []message.Subscriber { return subscribers }

func (c startCase) run(t *testing.T) {
	app := watermillcheck.Application{
		HasLane: c.hasLane, Unordered: !c.noLane && !c.hasLane, Allowed: c.allowed,
		Publishers: map[string]message.Publisher{"bus": c.publisher},
	}
	for i, s := range c.subscribers {
		decorated, err := message.MessageTransformSubscriberDecorator(func(*message.Message) {})(s)
		testkit.Must(t, err)
		name := fmt.Sprint("handler", i)
		app.Handlers = append(app.Handlers, watermillcheck.Handler{
			Name: name, Consumer: cmp.Or(c.consumer, name), Topic: "orders", Subscriber: decorated, Func: c.fn, Concurrency: 1,
		})
	}

	warnings, err := app.CheckPubSubs()
	testkit.Says(t, fmt.Sprint(err), cmp.Or(c.refusal, "<nil>"))
	testkit.Says(t, fmt.Sprint(warnings), cmp.Or(c.warning, "[]"))
}

func closeAtEnd[T io.Closer](t *testing.T, opened T, err error) T {
	t.Helper()
	testkit.Must(t, err)
	t.Cleanup(func() { _ = opened.Close() })

	return opened
}

package brokers

import (
	"strings"
	"testing"

	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/tests"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
)

// suiteSetup is a configuration on which watermill-amqp runs Watermill's suite for Pub/Subs. Its setups with a shared
// ConnectionWrapper are missing, because sekaliamqp has no such constructor.
type suiteSetup struct {
	publish wamqp.PublishConfig // without GenerateRoutingKey
	queue   bool                // a plain queue in place of a fanout exchange, and so no consumer groups
}

var suiteSetups = map[string]suiteSetup{
	"pubsub":                    {},
	"confirms":                  {publish: wamqp.PublishConfig{ConfirmDelivery: true}},
	"channel pool":              {publish: wamqp.PublishConfig{ChannelPoolSize: 50}},
	"channel pool and confirms": {publish: wamqp.PublishConfig{ChannelPoolSize: 50, ConfirmDelivery: true}},
	"transactional":             {publish: wamqp.PublishConfig{Transactional: true}},
	"queue":                     {publish: wamqp.PublishConfig{ChannelPoolSize: 25}, queue: true},
}

// features are what watermill-amqp claims. With them, the suite skips TestNewSubscriberReceivesOldMessages, which is for
// logs such as Kafka, TestConsumerGroups on a plain queue, and TestReconnect, which needs a command that restarts the broker.
func (s suiteSetup) features() tests.Features {
	return tests.Features{ConsumerGroups: !s.queue, GuaranteedOrder: true, GuaranteedOrderWithSingleSubscriber: true, Persistent: true}
}

// constructors returns the suite's two constructors, on a new virtual host.
func (s suiteSetup) constructors(t *testing.T) (tests.PubSubConstructor, tests.ConsumerGroupPubSubConstructor) {
	url := testkit.NewVirtualHost(t)

	inGroup := func(t *testing.T, group string) (message.Publisher, message.Subscriber) {
		config := wamqp.NewDurablePubSubConfig(url, wamqp.GenerateQueueNameTopicNameWithSuffix(group))
		if s.queue {
			config = wamqp.NewDurableQueueConfig(url)
		}
		publish := s.publish
		publish.GenerateRoutingKey = config.Publish.GenerateRoutingKey
		config.Publish = publish

		publisher, err := sekaliamqp.NewPublisher(config, nil)
		testkit.Must(t, err)
		subscriber, err := sekaliamqp.NewSubscriber(config, nil)
		testkit.Must(t, err)

		if strings.Contains(t.Name(), "/TestMessageCtx/") {
			return publisher, closesInBackground{subscriber}
		}
		return publisher, subscriber
	}

	return func(t *testing.T) (message.Publisher, message.Subscriber) { return inGroup(t, "test") }, inGroup
}

// closesInBackground saves 25 s. TestMessageCtx checks that Close cancels the context of a message, and then never settles
// that message, so Close waits for its ack as long as it may.
type closesInBackground struct{ *sekaliamqp.Subscriber }

func (s closesInBackground) Close() error {
	go s.Subscriber.Close()
	return nil
}

func TestSekaliAMQPPassesWatermillsSuite(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, setup := range suiteSetups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			features := setup.features()
			features.ForceShort = true
			alone, inGroup := setup.constructors(t)
			tests.TestPubSub(t, features, alone, inGroup)
		})
	}
}

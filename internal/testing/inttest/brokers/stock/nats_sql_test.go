//go:build long

package stock_test

import (
	"database/sql"
	"testing"

	"github.com/ThreeDotsLabs/watermill-nats/v2/pkg/jetstream"
	wmnats "github.com/ThreeDotsLabs/watermill-nats/v2/pkg/nats"
	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	natsgo "github.com/nats-io/nats.go"

	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheStartChecksNATS(t *testing.T) {
	server, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(server.Stop)

	type config = wmnats.JetStreamConfig
	sub := func(group string, c config, options ...natsgo.SubOpt) message.Subscriber {
		c.SubscribeOptions = options
		s, err := wmnats.NewSubscriber(wmnats.SubscriberConfig{URL: server.Address(), QueueGroupPrefix: group, JetStream: c}, nil)
		return closeAtEnd(t, s, err)
	}
	pull := func(initializer jetstream.ResourceInitializer) message.Subscriber {
		s, err := jetstream.NewSubscriber(jetstream.SubscriberConfig{URL: server.Address(), ResourceInitializer: initializer})
		return closeAtEnd(t, s, err)
	}
	pub := func(c config) message.Publisher {
		p, err := wmnats.NewPublisher(wmnats.PublisherConfig{URL: server.Address(), JetStream: c}, nil)
		return closeAtEnd(t, p, err)
	}
	durable := sub("a", config{DurablePrefix: "a"})
	grouped := pull(jetstream.GroupedConsumer("a"))

	for name, c := range map[string]startCase{
		"ephemeral":      {subscribers: reading(sub("", config{}, natsgo.DeliverAll())), refusal: "DurablePrefix"},
		"durable option": {subscribers: reading(sub("", config{}, natsgo.Durable("a")))},
		"core":           {subscribers: reading(sub("", config{Disabled: true})), allowed: watermillcheck.LossOnRestart, refusal: "QueueGroupPrefix"},
		"core group":     {subscribers: reading(sub("a", config{Disabled: true})), refusal: "core NATS"},
		"core allowed":   {subscribers: reading(sub("a", config{Disabled: true})), allowed: watermillcheck.LossOnRestart},
		"a lane":         {subscribers: reading(durable), hasLane: true, refusal: "service.LossOfOrder"},
		"one group":      {subscribers: reading(durable, durable), refusal: "compete"},
		"two groups":     {subscribers: reading(durable, sub("b", config{DurablePrefix: "b"}))},
		"ephemeral pull": {subscribers: reading(pull(nil)), refusal: "GroupedConsumer"},
		"one pull group": {subscribers: reading(grouped, grouped), refusal: "compete"},
		"core publisher": {publisher: pub(config{Disabled: true}), refusal: "JetStream.Disabled"},
		"tracked IDs":    {publisher: pub(config{TrackMsgId: true}), refusal: "TrackMsgId"},
		"publisher":      {publisher: pub(config{})},
	} {
		t.Run(name, c.run)
	}
}

func TestTheStartChecksSQL(t *testing.T) {
	db := &sql.DB{} // nothing subscribes
	sub := func(group string) message.Subscriber {
		s, err := wmsql.NewSubscriber(wmsql.BeginnerFromStdSQL(db), wmsql.SubscriberConfig{
			ConsumerGroup: group, SchemaAdapter: wmsql.DefaultPostgreSQLSchema{}, OffsetsAdapter: wmsql.DefaultPostgreSQLOffsetsAdapter{},
		}, nil)
		return closeAtEnd(t, s, err)
	}

	for name, c := range map[string]startCase{
		"no lane":      {subscribers: reading(sub("")), noLane: true, refusal: "Config.Lane"},
		"one group":    {subscribers: reading(sub(""), sub("")), refusal: "compete"},
		"two groups":   {subscribers: reading(sub("a"), sub("b"))},
		"one consumer": {subscribers: reading(sub("a"), sub("b")), consumer: "shop", refusal: "own copy"},
	} {
		t.Run(name, c.run)
	}
}

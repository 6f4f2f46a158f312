//go:build !against

package contract

import (
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// stock is one of Watermill's own Pub/Subs, with confirmed publishing and durable groups.
type stock struct {
	// provide returns the address of a server that has the topics.
	provide    func(t *testing.T, sites ...site) string
	publisher  func(address string) (message.Publisher, error)
	subscriber func(address, topic string) (message.Subscriber, error)
	// lane is nil if two instances can have messages of one account at the same time.
	lane func(*message.Message) string
	// laneRule says that the path gives the jobs Options.Lane instead.
	laneRule bool
	// counts says that the subscriber reports its backlog.
	counts bool
	// loses is what the application must accept to keep this Pub/Sub.
	loses service.Loss
}

// stocks gets the other Pub/Subs with the tag long, because their clients take long to compile.
var stocks = map[string]stock{
	"amqp":        amqpStock(classicConfig),
	"amqp-quorum": amqpStock(quorumConfig),
	"pair":        ownPair(quorumConfig, nil),
	"pair-bare":   ownPair(durableConfig, nil),
	"pair-lanes":  ownPair(singleActiveConfig, func(msg *message.Message) string { return msg.Metadata[accountHeader] }),
	"pair-rule":   pairForLaneRule(),
}

const accountHeader = "account"

var stockLogger = watermill.NewSlogLoggerWithLevelMapping(nil, map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug})

func durableConfig(address string) wmamqp.Config {
	return wmamqp.NewDurablePubSubConfig(address, wmamqp.GenerateQueueNameTopicNameWithSuffix("bank"))
}

func classicConfig(address string) wmamqp.Config {
	c := durableConfig(address)
	c.Marshaler = rabbit.TextHeaders(c.Marshaler)
	c.Publish.ConfirmDelivery = true

	return c
}

// quorumConfig has no DLQ, because the dead letters of a Watermill application go straight to the database.
func quorumConfig(address string) wmamqp.Config {
	c := classicConfig(address)
	c.Queue.Arguments = plainQuorum

	return c
}

func singleActiveConfig(address string) wmamqp.Config {
	c := classicConfig(address)
	c.Queue.Arguments = map[string]any{"x-single-active-consumer": true}

	return c
}

// ownPair is package sekaliamqp on queues that watermill-amqp has declared.
func ownPair(config func(address string) wmamqp.Config, lane func(*message.Message) string) stock {
	return stock{
		provide: amqpStock(config).provide, lane: lane, counts: true,
		publisher: func(address string) (message.Publisher, error) {
			return sekaliamqp.NewPublisher(config(address), stockLogger)
		},
		subscriber: func(address, _ string) (message.Subscriber, error) {
			return sekaliamqp.NewSubscriber(config(address), stockLogger)
		},
	}
}

// pairForLaneRule has no single active consumer, so only Sekali keeps a second instance from reading the jobs.
func pairForLaneRule() stock {
	s := ownPair(quorumConfig, nil)
	s.laneRule = true

	return s
}

func amqpStock(config func(address string) wmamqp.Config) stock {
	return stock{
		loses: service.LossUnrouted | service.LossAtDeliveryLimit,
		provide: func(t *testing.T, sites ...site) string {
			address := testkit.NewVirtualHost(t)
			subscriber, err := wmamqp.NewSubscriber(config(address), stockLogger)
			testkit.Must(t, err)
			defer subscriber.Close()

			for _, at := range sites {
				testkit.Must(t, subscriber.SubscribeInitialize(at.topic))
			}

			return address
		},
		publisher: func(address string) (message.Publisher, error) {
			return wmamqp.NewPublisher(config(address), stockLogger)
		},
		subscriber: func(address, _ string) (message.Subscriber, error) {
			return wmamqp.NewSubscriber(config(address), stockLogger)
		},
	}
}

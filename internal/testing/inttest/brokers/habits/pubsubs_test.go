//go:build long

package habits

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	wmsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	onAMQP  = "AMQP"
	onPair  = "sekaliamqp"
	onKafka = "Kafka"
	onSQL   = "SQL"
	onRedis = "Redis"
)

// pubSub is a server with the settings that the start asks for.
type pubSub struct {
	address    string
	publisher  func(t *testing.T) message.Publisher
	subscriber func(t *testing.T, r reading) message.Subscriber
	// loses is what an application must accept to keep this Pub/Sub.
	loses service.Loss
	// create is nil if a topic needs no setup.
	create func(t *testing.T, topic string)
	// beginAtEnd does what the start advises for a new group.
	beginAtEnd func(t *testing.T, topic, group string)
}

// reading configures a subscriber. Without a group, each instance has its own subscription.
type reading struct {
	group        string
	singleActive bool           // on RabbitMQ
	ackDeadline  *time.Duration // on SQL
}

var pubSubs = map[string]func(t *testing.T) pubSub{
	onAMQP: func(t *testing.T) pubSub {
		stock := rabbitMQ(testkit.NewVirtualHost(t), amqp.NewPublisher, amqp.NewSubscriber)
		stock.loses = service.LossUnrouted
		return stock
	},
	onPair:  func(t *testing.T) pubSub { return pair(testkit.NewVirtualHost(t)) },
	onKafka: provideKafka,
	onSQL:   provideSQL,
	onRedis: provideRedis,
}

func pair(url string) pubSub { return rabbitMQ(url, sekaliamqp.NewPublisher, sekaliamqp.NewSubscriber) }

type declaring interface {
	message.Subscriber
	message.SubscribeInitializer
}

type amqpConstructor[T any] func(amqp.Config, watermill.LoggerAdapter) (T, error)

func rabbitMQ[P message.Publisher, S declaring](url string, newPublisher amqpConstructor[P], newSubscriber amqpConstructor[S]) pubSub {
	config := func(r reading) amqp.Config {
		c := amqp.NewDurablePubSubConfig(url, amqp.GenerateQueueNameTopicNameWithSuffix(r.group))
		c.Marshaler = rabbit.TextHeaders(c.Marshaler)
		c.Publish.ConfirmDelivery = true
		c.Publish.ChannelPoolSize = 2
		c.Queue.AutoDelete = r.group == ""
		c.Queue.Arguments = map[string]any{"x-single-active-consumer": r.singleActive}
		return c
	}
	subscriber := func(t *testing.T, r reading) S {
		s, err := newSubscriber(config(r), watermill.NopLogger{})
		return closeAtEnd(t, s, err)
	}

	return pubSub{
		address: url,
		publisher: func(t *testing.T) message.Publisher {
			p, err := newPublisher(config(reading{}), watermill.NopLogger{})
			return closeAtEnd(t, p, err)
		},
		subscriber: func(t *testing.T, r reading) message.Subscriber { return subscriber(t, r) },
		beginAtEnd: func(t *testing.T, topic, group string) {
			testkit.Must(t, subscriber(t, reading{group: group}).SubscribeInitialize(topic))
		},
	}
}

const partitions = 3

func saramaConfig() *sarama.Config {
	c := sarama.NewConfig()
	c.Producer.RequiredAcks = sarama.WaitForAll
	c.Producer.Return.Successes = true
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	c.Consumer.MaxWaitTime = 100 * time.Millisecond

	return c
}

func provideKafka(t *testing.T) pubSub {
	url := testkit.KafkaURL(t)
	brokers := []string{strings.TrimPrefix(url, "kafka://")}
	admin := kafkakit.Client(t, url)
	byAccount := kafka.NewWithPartitioningMarshaler(func(_ string, msg *message.Message) (string, error) {
		return accountOf(msg), nil
	})

	return pubSub{
		address: brokers[0],
		publisher: func(t *testing.T) message.Publisher {
			c := kafka.PublisherConfig{Brokers: brokers, Marshaler: byAccount, OverwriteSaramaConfig: saramaConfig()}
			p, err := kafka.NewPublisher(c, nil)
			return closeAtEnd(t, p, err)
		},
		subscriber: func(t *testing.T, r reading) message.Subscriber {
			s, err := kafka.NewSubscriber(kafka.SubscriberConfig{
				Brokers: brokers, Unmarshaler: byAccount, OverwriteSaramaConfig: saramaConfig(), ConsumerGroup: r.group,
			}, nil)
			return closeAtEnd(t, s, err)
		},
		create:     func(t *testing.T, topic string) { kafkakit.CreateTopic(t, admin, topic, partitions) },
		beginAtEnd: func(t *testing.T, topic, group string) { resetToLatest(t, brokers, topic, group) },
	}
}

// resetToLatest commits what kafka-consumer-groups.sh commits.
func resetToLatest(t *testing.T, brokers []string, topic, group string) {
	client, err := sarama.NewClient(brokers, saramaConfig())
	closeAtEnd(t, client, err)
	offsets, err := sarama.NewOffsetManagerFromClient(group, client)
	testkit.Must(t, err)

	for partition := range int32(partitions) {
		end, err := client.GetOffset(topic, partition, sarama.OffsetNewest)
		testkit.Must(t, err)
		position, err := offsets.ManagePartition(topic, partition)
		testkit.Must(t, err)
		position.MarkOffset(end, "")
	}
	testkit.Must(t, offsets.Close())
}

// provideSQL starts a private server, because a subscriber waits for the open transactions of all databases.
func provideSQL(t *testing.T) pubSub {
	url := testkit.Start(t, "postgres").URL()
	pool := testkit.Pool(t, "postgres", url)
	db := wmsql.BeginnerFromStdSQL(pool)
	schema := wmsql.DefaultPostgreSQLSchema{GeneratePayloadType: func(string) string { return "BYTEA" }}

	return pubSub{
		address: url,
		publisher: func(t *testing.T) message.Publisher {
			p, err := wmsql.NewPublisher(db, wmsql.PublisherConfig{SchemaAdapter: schema, AutoInitializeSchema: true}, nil)
			return closeAtEnd(t, p, err)
		},
		subscriber: func(t *testing.T, r reading) message.Subscriber {
			s, err := wmsql.NewSubscriber(db, wmsql.SubscriberConfig{
				SchemaAdapter: schema, OffsetsAdapter: wmsql.DefaultPostgreSQLOffsetsAdapter{}, InitializeSchema: true,
				ConsumerGroup: r.group, AckDeadline: r.ackDeadline,
				PollInterval: 50 * time.Millisecond, ResendInterval: 50 * time.Millisecond,
			}, nil)
			return closeAtEnd(t, s, err)
		},
		beginAtEnd: func(t *testing.T, topic, group string) {
			testkit.Exec(t, pool, fmt.Sprintf("INSERT INTO watermill_offsets_%s SELECT '%s', offset_acked, "+
				"last_processed_transaction_id FROM watermill_offsets_%[1]s LIMIT 1", topic, group))
		},
	}
}

func provideRedis(t *testing.T) pubSub {
	url := testkit.Start(t, "redis").URL()
	client := func(t *testing.T) *redis.Client {
		options, err := redis.ParseURL(url)
		testkit.Must(t, err)
		return closeAtEnd(t, redis.NewClient(options), nil)
	}

	return pubSub{
		loses: service.LossOfOrder,
		publisher: func(t *testing.T) message.Publisher {
			p, err := redisstream.NewPublisher(redisstream.PublisherConfig{Client: client(t)}, nil)
			return closeAtEnd(t, p, err)
		},
		subscriber: func(t *testing.T, r reading) message.Subscriber {
			s, err := redisstream.NewSubscriber(redisstream.SubscriberConfig{
				Client: client(t), ConsumerGroup: r.group, FanOutOldestId: "0", DisableIndefiniteInitialBlock: true,
			}, nil)
			return closeAtEnd(t, s, err)
		},
		beginAtEnd: func(t *testing.T, topic, group string) {
			testkit.Must(t, client(t).Do(t.Context(), "XGROUP", "CREATE", topic, group, "$", "MKSTREAM").Err())
		},
	}
}

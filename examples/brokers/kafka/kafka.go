// Package kafka is the recipe for Kafka, with watermill-kafka. Copy it, and add your login and TLS.
//
// New programs use the transport [github.com/sekali-mq/sekali/router/kafka] instead. Its comment shows how to move.
package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/pubsub"
)

// Open connects a service to Kafka. address is "host:port", or several with commas between them.
func Open(address, service string) (broker.Broker, error) {
	return openWith(address, service, pubsub.InTopics)
}

func openWith(address, service string, queues pubsub.Queues) (broker.Broker, error) {
	brokers, logger := strings.Split(address, ","), watermill.NewSlogLoggerWithLevelMapping(nil, quiet)

	publisher, err := kafka.NewPublisher(kafka.PublisherConfig{
		Brokers: brokers, Marshaler: kafka.NewWithPartitioningMarshaler(recordKey), OverwriteSaramaConfig: newConfig(),
	}, logger)
	if err != nil {
		return nil, fmt.Errorf("open Kafka: %w", err)
	}

	b, err := pubsub.New(publisher, func(s pubsub.Subscription) (message.Subscriber, error) {
		return kafka.NewSubscriber(kafka.SubscriberConfig{
			Brokers: brokers, Unmarshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: newConfig(),
			ConsumerGroup: s.Group, // without a group, no position is kept
		}, logger)
	}, pubsub.Config{
		Name: "kafka", Service: service, Classify: classify, Queues: queues,
		CreateTopic: func(_ context.Context, topic string) error { return createTopic(brokers, topic) },
	})
	if err != nil {
		return nil, errors.Join(err, publisher.Close())
	}

	return b, nil
}

// recordKey puts the events of an ordered group into one partition, so that few of them arrive early.
func recordKey(_ string, msg *message.Message) (string, error) {
	return cmp.Or(msg.Metadata[order.GroupHeader], msg.UUID), nil
}

// quiet hides Watermill's lines about starting and stopping.
var quiet = map[slog.Level]slog.Level{slog.LevelInfo: slog.LevelDebug}

func newConfig() *sarama.Config {
	c := sarama.NewConfig()
	c.Producer.RequiredAcks = sarama.WaitForAll      // by default, a message can be lost with one broker
	c.Consumer.Offsets.Initial = sarama.OffsetOldest // by default, a new group skips what was sent before
	c.Consumer.IsolationLevel = sarama.ReadCommitted // by default, aborted transactions are delivered, too
	c.Metadata.AllowAutoTopicCreation = false        // createTopic chooses the settings

	c.Producer.Return.Successes, c.Consumer.Return.Errors = true, true // as Watermill needs them
	c.Consumer.Group.Heartbeat.Interval = time.Second                  // for quick rebalances

	// By default, a rebalance may outlast Net.ReadTimeout. Members then give up and join again, which prolongs it.
	c.Consumer.Group.Rebalance.Timeout = 20 * time.Second

	return c
}

// createTopic needs no permission to create a topic that exists. Set min.insync.replicas to 2 in the cluster.
func createTopic(brokers []string, topic string) error {
	admin, err := sarama.NewClusterAdmin(brokers, newConfig())
	if err != nil {
		return err
	}
	defer func() { _ = admin.Close() }()

	if found, err := admin.DescribeTopics([]string{topic}); err == nil && len(found) == 1 && found[0].Err == sarama.ErrNoError {
		return nil
	}

	// A partition has one message in work at a time. The replication factor is the cluster's default.
	err = admin.CreateTopic(topic, &sarama.TopicDetail{NumPartitions: 4, ReplicationFactor: -1}, false)
	if errors.Is(err, sarama.ErrTopicAlreadyExists) {
		return nil
	}

	return err
}

// classify never returns NotSent: sarama tries several times, and reports only the last error.
func classify(err error) broker.Result {
	if _, tooLarge := errors.AsType[sarama.ConfigurationError](err); tooLarge {
		return broker.Refused
	}

	switch code, _ := errors.AsType[sarama.KError](err); code {
	case sarama.ErrMessageSizeTooLarge, sarama.ErrInvalidTopic, sarama.ErrInvalidRecord, sarama.ErrTopicAuthorizationFailed:
		return broker.Refused
	default:
		return broker.Unknown
	}
}

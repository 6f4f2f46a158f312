//go:build long

package shop

import (
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/router/rabbit"
)

// AMQPConfig configures watermill-amqp, or package sekaliamqp in its place.
func (s *Shop) AMQPConfig() amqp.Config {
	c := amqp.NewDurableQueueConfig(s.BrokerURL)
	c.Marshaler = rabbit.DefaultMarshaler{}
	c.Publish.ConfirmDelivery = true

	return c
}

// KafkaPublisher returns a publisher of watermill-kafka.
func (s *Shop) KafkaPublisher() message.Publisher {
	return Must(kafka.NewPublisher(kafka.PublisherConfig{
		Brokers: s.kafkaBrokers(), Marshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: saramaConfig(),
	}, nil))
}

// KafkaSubscriber returns a subscriber of watermill-kafka, whose group has the name of the topic.
func (s *Shop) KafkaSubscriber(topic string) message.Subscriber {
	return Must(kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers: s.kafkaBrokers(), ConsumerGroup: topic, Unmarshaler: kafka.DefaultMarshaler{},
		OverwriteSaramaConfig: saramaConfig(),
	}, nil))
}

func (s *Shop) kafkaBrokers() []string {
	return strings.Split(strings.TrimPrefix(s.BrokerURL, "kafka://"), ",")
}

func saramaConfig() *sarama.Config {
	c := kafka.DefaultSaramaSyncPublisherConfig()
	c.Producer.RequiredAcks = sarama.WaitForAll
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	c.Consumer.Group.Heartbeat.Interval = 300 * time.Millisecond
	c.Consumer.Group.Rebalance.Timeout = 5 * time.Second

	return c
}

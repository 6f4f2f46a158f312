//go:build long

package main

import (
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// pubSub is what the comment of package middleware prescribes for a broker.
type pubSub struct {
	prefix          string
	consumer, queue string   // of the stock
	topics          []string // of the stock's handlers

	subscriber  func(topic string) message.Subscriber
	publisher   message.Publisher
	confirmed   middleware.Confirmed // for the stack's relay, dead letters and redrives
	deadLetters message.Subscriber
}

func connect(url, prefix string) pubSub {
	if address, ok := strings.CutPrefix(url, "kafka://"); ok {
		return onKafka(strings.Split(address, ","), prefix)
	}

	c := amqp.NewDurableQueueConfig(url)
	c.Marshaler = rabbit.DefaultMarshaler{}
	c.Publish.ConfirmDelivery = true
	conn := must(rabbit.NewConnection(url, rabbit.ConnectionConfig{}))

	return pubSub{
		consumer: "orders", queue: "orders", topics: []string{"orders"},
		subscriber:  func(string) message.Subscriber { return must(amqp.NewSubscriber(c, watermill.NopLogger{})) },
		publisher:   must(amqp.NewPublisher(c, watermill.NopLogger{})),
		confirmed:   must(rabbit.NewPublisher(conn, rabbit.PublisherConfig{})).ToQueues(),
		deadLetters: must(rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})),
	}
}

func onKafka(brokers []string, prefix string) pubSub {
	c := kafka.DefaultSaramaSyncPublisherConfig()
	c.Producer.RequiredAcks = sarama.WaitForAll
	c.Consumer.Offsets.Initial = sarama.OffsetOldest
	c.Consumer.Group.Heartbeat.Interval = 300 * time.Millisecond
	c.Consumer.Group.Rebalance.Timeout = 5 * time.Second

	publisher := must(kafka.NewPublisher(kafka.PublisherConfig{
		Brokers: brokers, Marshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: c,
	}, nil))
	subscriber := func(topic string) message.Subscriber {
		return must(kafka.NewSubscriber(kafka.SubscriberConfig{
			Brokers: brokers, ConsumerGroup: topic, Unmarshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: c,
		}, nil))
	}

	return pubSub{
		prefix: prefix, consumer: "stock", queue: prefix + "stock", topics: []string{prefix + "orders", prefix + "stock"},
		subscriber: subscriber, publisher: publisher, confirmed: middleware.Trust(publisher),
		deadLetters: subscriber(prefix + "stock.dlq"),
	}
}

//go:build long

package contract

import (
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
)

// kind is a broker that the tests run on.
type kind struct {
	name  string
	start func(t *testing.T) *server
}

var (
	activeMQQueues = kind{"activemq-queues", func(t *testing.T) *server { return startActiveMQ(t, "activemq", false) }}

	// pubSubs give each service every event of a topic.
	pubSubs = []kind{
		{"activemq-topics", func(t *testing.T) *server { return startActiveMQ(t, "activemq", true) }},
		{"artemis-topics", func(t *testing.T) *server { return startArtemis(t, true) }},
		{"nats", startNATS},
		{"watermill-sql", startPostgres},
		{"kafka", startKafka},
		{"kafka-recipe", startKafkaFake},
		{"rabbitmq", startRabbitMQ},
	}
)

// eachBroker runs a test on each broker, in parallel.
func eachBroker(t *testing.T, kinds []kind, test func(t *testing.T, s *server)) {
	t.Parallel()
	for _, row := range kinds {
		t.Run(row.name, func(t *testing.T) {
			testkit.Heavy(t)
			s := row.start(t)
			s.name = row.name
			test(t, s)
		})
	}
}

// stormSite has enough partitions for all instances.
var stormSite = site{topic: jobs.Name, partitions: 6}

// killable lets a storm kill and start the private server behind s.
func killable(s *server, private *testkit.Server) *server {
	s.down = private.Kill
	s.up = private.Start

	return s
}

func startRabbitMQ(t *testing.T) *server {
	private := testkit.Start(t, "rabbitmq")
	return killable(rabbitMQServer(private.URL(), true), private)
}

func startKafka(t *testing.T) *server {
	private := testkit.Start(t, "kafka")
	return killable(kafkaServer(t, private.URL()+kafkaQuery, private.URL(), stormSite), private)
}

// startActiveMQ has a Java producer, whose messages have a JMSMessageID and no UUID.
func startActiveMQ(t *testing.T, name string, pubSub bool) *server {
	private := testkit.Start(t, name)
	prefix := "queue://"
	if pubSub {
		prefix = "topic://VirtualTopic."
	}

	s := activeMQServer(private.URL(), pubSub)
	s.foreign = javaProducer(private.OpenWireURL(), prefix)

	return killable(s, private)
}

// startArtemis has a Java producer, which speaks Core.
func startArtemis(t *testing.T, pubSub bool) *server {
	private := testkit.Start(t, "artemis")
	prefix := "queue://"
	if pubSub {
		prefix = "topic://"
	}

	s := artemisServer(private.URL(), pubSub)
	s.foreign = javaProducer(private.URL(), prefix)

	return killable(s, private)
}

// javaProducer sends text messages. The prefix makes a JMS destination of a topic.
func javaProducer(url, prefix string) func(*testing.T, string, []*message.Message) {
	return func(t *testing.T, topic string, msgs []*message.Message) {
		all := make([]jms.Message, len(msgs))
		for i, msg := range msgs {
			all[i] = jms.Message{Kind: jms.Text, Body: string(msg.Payload), Properties: map[string]any{}}
			for name, value := range msg.Metadata {
				all[i].Properties[name] = value
			}
		}
		jms.New(t, url).SendAll(prefix+topic, all)
	}
}

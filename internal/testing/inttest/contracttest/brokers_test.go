//go:build long

package contracttest

import (
	"log/slog"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/examples/brokers/kafka"
	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/examples/brokers/postgres"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// server is a private broker.
type server struct {
	name, address string
	pubSub        bool
	oneAtATime    bool                                                 // its subscriber delivers the next message after the ack
	connect       func(address, service string) (broker.Broker, error) // nil for a recipe

	// lanes is whether the transport keeps the order of a JMSXGroupID or record key, with retries in sekali_queued.
	lanes bool
	// exclusive is whether Artemis gives all jobs to one instance. Otherwise it can reorder groups at a kill.
	exclusive bool
	// flags name the broker to the CLI. Without them, the service sends what the CLI has recorded.
	flags []string
	// foreign sends as a producer that knows nothing of Watermill. Nil if there is none.
	foreign func(t *testing.T, topic string, msgs []*message.Message)
	// down and up stop and start the server. They are nil on the Kafka fake, which has generation instead.
	down, up func()
	// generation counts the rebalances of the consumer group of a queue.
	generation func(queue string) int
	// admin is a client of a real Kafka, with all rights.
	admin *kgo.Client
}

func (s *server) open(t *testing.T, service string) broker.Broker {
	t.Helper()
	connect := s.connect
	if connect == nil {
		connect = recipes[s.name]
	}
	b, err := connect(s.address, service)
	testkit.Must(t, err)

	return b
}

// recipes open the brokers that have no URL.
var recipes = map[string]func(address, service string) (broker.Broker, error){
	"kafka-recipe": kafka.Open, "nats": nats.Open, "watermill-sql": postgres.Open,
}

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
func eachBroker(t *testing.T, kinds []kind, test func(t *testing.T, s *server, cli string)) {
	cli := buildCLI(t)
	t.Parallel()
	for _, row := range kinds {
		t.Run(row.name, func(t *testing.T) {
			testkit.Heavy(t)
			s := row.start(t)
			s.name = row.name
			test(t, s, cli)
		})
	}
}

// startActiveMQ has a Java producer, whose messages have a JMSMessageID and no UUID.
func startActiveMQ(t *testing.T, name string, pubSub bool) *server {
	private := testkit.Start(t, name)
	prefix := "queue://"
	if pubSub {
		prefix = "topic://VirtualTopic."
	}

	return &server{
		address: private.URL(), pubSub: pubSub, flags: []string{"--broker", private.URL()}, down: private.Kill, up: private.Start,
		connect: func(url, service string) (broker.Broker, error) {
			return activemq.New(url, activemq.Config{Service: service, PubSub: pubSub, Logger: slog.New(slog.DiscardHandler)})
		},
		foreign: javaProducer(private.OpenWireURL(), prefix),
	}
}

// startArtemis has a Java producer, which speaks Core.
func startArtemis(t *testing.T, pubSub bool) *server {
	private := testkit.Start(t, "artemis")
	prefix := "queue://"
	if pubSub {
		prefix = "topic://"
	}

	return &server{
		address: private.URL(), pubSub: pubSub, lanes: true, flags: []string{"--broker", private.URL()},
		down: private.Kill, up: private.Start, foreign: javaProducer(private.URL(), prefix),
		connect: func(url, service string) (broker.Broker, error) {
			return artemis.New(url, artemis.Config{Service: service, PubSub: pubSub, Logger: slog.New(slog.DiscardHandler)})
		},
	}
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

func startNATS(t *testing.T) *server {
	n, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(n.Stop)

	return &server{address: n.Address(), down: n.Stop, up: func() { testkit.Must(t, n.Start()) }}
}

// startPostgres starts a server that has only the topics.
func startPostgres(t *testing.T) *server {
	private := testkit.Start(t, "postgres")

	return &server{address: private.NewDatabase(), oneAtATime: true, down: private.Kill, up: private.Start}
}

func startKafkaFake(t *testing.T) *server {
	k, err := servers.StartKafka()
	testkit.Must(t, err)
	t.Cleanup(k.Stop)

	var generations sync.Map // by group
	k.Cluster.ControlKey(int16(kmsg.SyncGroup), func(r kmsg.Request) (kmsg.Response, error, bool) {
		request := r.(*kmsg.SyncGroupRequest)
		generations.Store(request.Group, int(request.Generation))
		return nil, nil, false
	})

	return &server{address: k.Address(), oneAtATime: true, generation: func(queue string) int {
		n, _ := generations.LoadOrStore(pubsub.PrivateName(queue), 0)
		return n.(int)
	}}
}

func startRabbitMQ(t *testing.T) *server {
	private := testkit.Start(t, "rabbitmq")

	return &server{
		address: private.URL(), pubSub: true, flags: []string{"--amqp", private.URL()}, down: private.Kill, up: private.Start,
		connect: func(url, service string) (broker.Broker, error) {
			conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				return nil, err
			}
			return rabbit.NewBroker(conn, rabbit.PublisherConfig{Topics: rabbit.PubSub(service)})
		},
	}
}

package contract

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/artemis"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// server is a broker. A storm has a private one, which it can kill.
type server struct {
	name, address string
	pubSub        bool
	oneAtATime    bool // its subscriber delivers the next message after the ack
	connect       func(address, service string) (broker.Broker, error)

	// lanes is whether the transport keeps the order of a JMSXGroupID or record key, or the service has Options.Lane.
	lanes bool
	// laneHeader carries the group of a job to a transport with lanes.
	laneHeader string
	// stalls is whether a running message can hold up a message of another key, however high the concurrency is.
	stalls bool
	// exclusive is whether Artemis gives all jobs to one instance. Otherwise it can reorder groups at a kill.
	exclusive bool
	// flags name the broker to the CLI. Without them, the service sends what the CLI has recorded.
	flags []string
	// unknownToCLI is whether only the service can count the backlog. While it is stopped, status may show "?".
	unknownToCLI bool
	// uncountable is whether no one can count the backlog. Status must say so, and count only what is in the database.
	uncountable bool
	// sampled is whether a running instance counts an uncountable backlog nevertheless.
	sampled bool
	// foreign sends as a producer that knows nothing of Watermill. Nil if there is none.
	foreign func(t *testing.T, topic string, msgs []*message.Message)
	// poisoned returns all messages of the poison topic. Call it once. It is nil without such a topic.
	poisoned func(t *testing.T) []*message.Message
	// withBinding routes a type of jobs to their queue while send runs. It is nil if every type reaches that queue.
	withBinding func(kind string, send func())
	// down and up stop and start the server. They are nil on the Kafka fake, which has generation instead.
	down, up func()
	// generation counts the rebalances of the consumer group of a queue.
	generation func(queue string) int
	// admin is a client of a real Kafka, with all rights.
	admin *kgo.Client
}

func (s *server) open(t *testing.T, service string) broker.Broker {
	t.Helper()
	b, err := s.connect(s.address, service)
	testkit.Must(t, err)

	return b
}

func activeMQServer(url string, pubSub bool) *server {
	return &server{
		address: url, pubSub: pubSub, flags: []string{"--broker", url},
		connect: func(url, service string) (broker.Broker, error) {
			return activemq.New(url, activemq.Config{Service: service, PubSub: pubSub, Logger: slog.New(slog.DiscardHandler)})
		},
	}
}

func artemisServer(url string, pubSub bool) *server {
	return &server{
		address: url, pubSub: pubSub, lanes: true, laneHeader: "JMSXGroupID", flags: []string{"--broker", url},
		connect: func(url, service string) (broker.Broker, error) {
			return artemis.New(url, artemis.Config{Service: service, PubSub: pubSub, Logger: slog.New(slog.DiscardHandler)})
		},
	}
}

func (s *server) createExclusiveQueue(t *testing.T, name string) {
	s.exclusive = true
	testkit.ManageArtemis(t, s.address, "broker", "createQueue",
		fmt.Sprintf(`{"name":%q,"address":%[1]q,"routing-type":"ANYCAST","exclusive":true}`, name))
}

func rabbitMQServer(url string, pubSub bool) *server {
	return &server{
		address: url, pubSub: pubSub, flags: []string{"--amqp", url},
		connect: func(url, service string) (broker.Broker, error) {
			conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: slog.New(slog.DiscardHandler)})
			if err != nil {
				return nil, err
			}

			topics := rabbit.Queues()
			if pubSub {
				topics = rabbit.PubSub(service)
			}
			return rabbit.NewBroker(conn, rabbit.PublisherConfig{Topics: topics})
		},
	}
}

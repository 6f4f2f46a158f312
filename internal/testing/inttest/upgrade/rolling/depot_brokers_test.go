//go:build long

package rolling

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/examples/brokers/servers"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/activemq"
)

// depotBroker is the broker of one depot.
type depotBroker struct {
	destination

	queue     string // of the service, which is also the name of its consumer
	reachable bool   // by the CLI

	bind    func()             // routes the topic to the queue, once the service has declared that
	arrival func(entry) string // what the program records for a message that is as publish has sent it

	publishBody func(entry, []byte) // only on RabbitMQ
}

func depotOnRabbitMQ(t *testing.T) depotBroker {
	return depotOnExchange(t, func(e entry) string { return "entry." + e.String() })
}

// depotOnExchange publishes each entry to amq.topic.
func depotOnExchange(t *testing.T, routingKey func(entry) string) depotBroker {
	const queue = "entries"
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)

	publishBody := func(e entry, body []byte) {
		headers := amqp.Table{
			"event_id": e.String(), "number": int64(e.number), "digest": []byte{0, 255}, "tags": []any{true, int16(7)},
		}
		testkit.Must(t, ch.Publish("amq.topic", routingKey(e), false, false, amqp.Publishing{
			MessageId: e.String(), CorrelationId: "c" + e.String(), Body: body, DeliveryMode: amqp.Persistent, Headers: headers,
		}))
	}
	publish := func(entries []entry) {
		for _, e := range entries {
			publishBody(e, e.body())
		}
	}

	return depotBroker{
		destination: destination{url, queue, publish}, queue: queue, reachable: true,
		publishBody: publishBody,
		bind:        func() { testkit.Must(t, ch.QueueBind(queue, "entry.#", "amq.topic", false, nil)) },
		arrival: func(e entry) string {
			return fmt.Sprintf("amq.topic %s c%s int64=%d []uint8=[0 255] []interface {}=[true 7]", routingKey(e), e, e.number)
		},
	}
}

func depotOnActiveMQ(t *testing.T) depotBroker {
	url := testkit.ActiveMQURL(t)
	producer, err := activemq.New(url, activemq.Config{Service: "depot"})
	testkit.Must(t, err)

	b := depotBehind(t, producer, url, testkit.Name(t))
	b.reachable = true

	return b
}

func depotOnNATS(t *testing.T) depotBroker {
	server, err := servers.StartNATS(t.TempDir())
	testkit.Must(t, err)
	t.Cleanup(server.Stop)
	producer, err := nats.Open(server.Address(), "depot")
	testkit.Must(t, err)

	return depotBehind(t, producer, server.Address(), "entries")
}

// depotBehind returns a broker whose headers are text.
func depotBehind(t *testing.T, producer broker.Broker, url, topic string) depotBroker {
	t.Cleanup(func() { producer.Close() })

	publish := func(entries []entry) {
		var msgs []*message.Message
		for _, e := range entries {
			msg := message.NewMessage(e.String(), e.body())
			msg.Metadata = message.Metadata{
				"event_id": e.String(), "amqp-correlation-id": "c" + e.String(), "number": strconv.Itoa(e.number),
				"digest": "00ff", "tags": "a,b",
			}
			msgs = append(msgs, msg)
		}
		for _, err := range producer.ToTopics().PublishEach(t.Context(), topic, msgs...) {
			testkit.Must(t, err)
		}
	}

	return depotBroker{
		destination: destination{url, topic, publish}, queue: producer.Queue(topic),
		bind:    func() {},
		arrival: func(e entry) string { return fmt.Sprintf("  c%s string=%d string=00ff string=a,b", e, e.number) },
	}
}

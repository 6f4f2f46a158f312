//go:build long

package install

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/internal/transport/portable"
)

const (
	readmeQueue = "orders.stock"
	artemis     = "router/artemis"
	kafka       = "router/kafka"
)

// readmeBroker is a broker for the README's program.
type readmeBroker struct {
	url       string
	transport string // the package that the program must import for the URL, if any
	consumed  func() bool
	send      func(body string)
}

func onRabbitMQ(t *testing.T) readmeBroker {
	url := testkit.NewVirtualHost(t)
	conn, err := amqp.Dial(url)
	testkit.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	producer, err := conn.Channel()
	testkit.Must(t, err)

	return readmeBroker{
		url: url,
		consumed: func() bool {
			channel, err := conn.Channel()
			testkit.Must(t, err)
			defer channel.Close()
			queue, err := channel.QueueDeclarePassive(readmeQueue, true, false, false, false, nil)

			return err == nil && queue.Consumers > 0
		},
		send: func(body string) {
			order := amqp.Publishing{Body: []byte(body)}
			testkit.Must(t, producer.PublishWithContext(t.Context(), "", readmeQueue, false, false, order))
		},
	}
}

// onArtemis starts a private broker, because the name of the queue is fixed.
func onArtemis(t *testing.T) readmeBroker {
	url := testkit.Start(t, "artemis").URL()
	java := jms.New(t, url)

	return readmeBroker{
		url: url, transport: artemis,
		consumed: func() bool {
			return strings.Contains(testkit.ManageArtemis(t, url, "broker", "listAllConsumersAsJSON"), readmeQueue)
		},
		send: func(body string) { java.Send("queue://"+readmeQueue, jms.Message{Kind: jms.Text, Body: body}) },
	}
}

// onKafka has an empty topic, and a user that may only read the topic and the group. Deleting the topic at the end of
// the test also deletes the group's offsets.
func onKafka(t *testing.T) readmeBroker {
	admin, group := kafkakit.Client(t, testkit.KafkaURL(t)), portable.PrivateName(readmeQueue+".shop")
	kafkakit.CreateTopic(t, admin, readmeQueue, 1)
	user := kafkakit.NewUser(t, "read topic "+readmeQueue, "read group "+group)

	return readmeBroker{
		url: user.URL() + "?sasl=scram-sha-256", transport: kafka,
		consumed: func() bool { return kafkakit.Members(t, admin, group) > 0 },
		send: func(body string) {
			order := &kgo.Record{Topic: readmeQueue, Value: []byte(body)}
			testkit.Must(t, admin.ProduceSync(t.Context(), order).FirstErr())
		},
	}
}

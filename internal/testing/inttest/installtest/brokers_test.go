//go:build long

package installtest

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/jms"
)

const (
	readmeQueue = "orders.stock"
	artemis     = "router/artemis"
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

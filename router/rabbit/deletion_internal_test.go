package rabbit

import (
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The test replaces the queue through the consumer's own channel. So that channel hears of the deletion only when the
// new queue exists, as it can on a busy broker.
func TestAQueueThatIsDeletedAndDeclaredAtOnceIsStillConsumed(t *testing.T) {
	t.Parallel()
	url := testkit.NewVirtualHost(t)
	for queue, test := range map[string]struct {
		kind   string
		config SubscriberConfig
	}{
		"quorum":            {"quorum", SubscriberConfig{Concurrency: 1}},
		"classic":           {"classic", SubscriberConfig{Concurrency: 1}},
		"replaced-consumer": {"quorum", SubscriberConfig{Concurrency: 4, Topology: &Topology{}}},
	} {
		t.Run(queue, func(t *testing.T) {
			t.Parallel()
			var log testkit.Log
			args := amqp.Table{"x-queue-type": test.kind}
			if test.config.Topology == nil {
				testkit.Declare(t, testkit.Channel(t, url), args, queue)
			}
			conn, err := NewConnection(url, ConnectionConfig{Logger: log.Logger()})
			testkit.Must(t, err)
			defer conn.Close()
			sub, err := NewSubscriber(conn, test.config)
			testkit.Must(t, err)
			defer sub.Close()
			msgs, err := sub.Subscribe(t.Context(), queue)
			testkit.Must(t, err)

			pass := func(body string) (msg *message.Message) {
				testkit.Must(t, testkit.Channel(t, url).Publish("", queue, true, false, amqp.Publishing{Body: []byte(body)}))
				select {
				case msg = <-msgs:
					msg.Ack()
				case <-time.After(time.Minute):
					t.Fatalf("the %s message did not arrive:\n%s", body, &log)
				}
				return msg
			}
			d, _ := inbound.AMQPOf(pass("first").Context())
			ses := d.Keeper.(*item).session

			ses.needed.Add(1) // keeps the channel open
			_, err = ses.ch.QueueDelete(queue, false, false, true)
			if err == nil {
				_, err = ses.ch.QueueDeclare(queue, true, false, false, false, args)
			}
			ses.needed.Done()
			if !isCode(err, amqp.PreconditionFailed) { // the Topology was faster
				testkit.Must(t, err)
			}

			pass("second")
			log.Line(t, "consumer lost")
		})
	}
}

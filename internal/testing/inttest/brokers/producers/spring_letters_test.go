package producers

import (
	"maps"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// testLetters lets a listener of the queue "pay" give a payment up. The exchange "shop" delivers to "audit", too.
func testLetters(t *testing.T, spring jvm) {
	for name, c := range map[string]struct {
		pattern, exchange, key string
		queue                  string // that the letter names
	}{
		"rejected":                      {"reject", "shop", "order.placed", "pay"},
		"republished, default exchange": {"republish", "", "pay", "pay"},
		"republished, shared exchange":  {"republish", "shop", "order.placed", ""},
	} {
		t.Run(name, func(t *testing.T) {
			url := testkit.NewVirtualHost(t)
			ch := testkit.Channel(t, url)
			testkit.Declare(t, ch, amqp.Table{"x-dead-letter-exchange": "errors"}, "pay")
			testkit.Declare(t, ch, nil, "audit", "failed")
			for queue, exchange := range map[string]string{"pay": "shop", "audit": "shop", "failed": "errors"} {
				testkit.Must(t, ch.ExchangeDeclare(exchange, amqp.ExchangeTopic, true, false, false, false, nil))
				testkit.Must(t, ch.QueueBind(queue, "#", exchange, false, nil))
			}

			sent := amqp.Publishing{
				MessageId: "m-1", CorrelationId: "c-1", ContentType: "application/json", Type: "payment",
				DeliveryMode: amqp.Persistent, Headers: amqp.Table{"tenant": "acme", "try": int32(7)}, Body: []byte(`{"id":"ä"}`),
			}
			testkit.Must(t, ch.Publish(c.exchange, c.key, false, false, sent))
			if c.exchange != "" {
				testkit.Take(t, ch, "audit")
			}
			spring.run(t, job{Template: "listener", Pattern: c.pattern, Broker: url, Queue: "pay", Count: 1})

			letters, publisher := collectOne(t, url, "failed")
			letter, err := letters.Get(t.Context(), 1)
			testkit.Must(t, err)
			if letter.Queue != c.queue || c.pattern == "republish" && letter.Error != "card declined" {
				t.Fatalf("the letter names queue %q and error %q", letter.Queue, letter.Error)
			}

			all := dlq.Filter{All: true}
			note := dlq.Note{Who: "ada", Why: "fixed"}
			redrive := func(want int64) {
				run, err := letters.Redrive(t.Context(), publisher, dlq.RedriveConfig{Filter: all, Note: note, AcceptUnknown: true})
				if err != nil || run.Sent != want {
					t.Fatalf("%d sent, want %d: %v", run.Sent, want, err)
				}
			}
			if c.queue == "" {
				redrive(0)
				_, err := letters.Edit(t.Context(), all, dlq.Edit{Queue: "pay"}, note)
				testkit.Must(t, err)
			}
			redrive(1)

			d := testkit.Take(t, ch, "pay")
			maps.DeleteFunc(d.Headers, func(name string, _ any) bool { return strings.HasPrefix(name, "sekali-") })
			sameProperties := d.MessageId == sent.MessageId && d.CorrelationId == sent.CorrelationId &&
				d.ContentType == sent.ContentType && d.Type == sent.Type && d.DeliveryMode == sent.DeliveryMode
			if !sameProperties || !maps.Equal(d.Headers, sent.Headers) || string(d.Body) != string(sent.Body) || d.RoutingKey != c.key {
				t.Errorf("pay got %+v", d)
			}
			if n := testkit.Depth(t, ch, "audit") + testkit.Depth(t, ch, "pay"); n != 0 {
				t.Errorf("%d further messages", n)
			}
		})
	}
}

// collectOne stores the next message of a queue in a new table.
func collectOne(t *testing.T, url, queue string) (*dlq.Letters, *rabbit.Publisher) {
	t.Helper()
	db := testkit.Pool(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, dlq.Migrate(t.Context(), db))
	letters, err := dlq.Open(t.Context(), db, dlq.Config{})
	testkit.Must(t, err)

	conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	subscriber, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})
	testkit.Must(t, err)
	defer subscriber.Close()

	ch := testkit.Channel(t, url)
	testkit.Until(t, "the message is in "+queue, func() bool { return testkit.Depth(t, ch, queue) == 1 })
	messages, err := subscriber.Subscribe(t.Context(), queue)
	testkit.Must(t, err)
	msg := <-messages
	testkit.Must(t, letters.Collector(dlq.CollectorConfig{})(msg))
	msg.Ack()

	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	testkit.Must(t, err)
	t.Cleanup(func() { _ = publisher.Close() })

	return letters, publisher
}

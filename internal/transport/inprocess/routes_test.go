package inprocess

import (
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The server is the reference for empty words and keys.
func TestPatternsMatchAsOnRabbitMQ(t *testing.T) {
	conn, err := amqp.Dial(testkit.RabbitMQ(t))
	testkit.Must(t, err)
	defer conn.Close()
	ch, err := conn.Channel()
	testkit.Must(t, err)
	testkit.Must(t, ch.Confirm(false))

	keys := []string{"", "a", "b", "a.b", "a.b.c", "a.", ".", "a..c", "ab", "a.*"}
	for _, pattern := range []string{"", "#", "*", "a", "a.*", "a.#", "#.c", "a.#.c", "*.*", "#.#", "#.*", "a*", "a.*.c", "*.#.b"} {
		queue, err := ch.QueueDeclare("", false, true, true, false, nil)
		testkit.Must(t, err)
		exchange := "patterns-" + queue.Name
		testkit.Must(t, ch.ExchangeDeclare(exchange, "topic", false, true, false, false, nil))
		testkit.Must(t, ch.QueueBind(queue.Name, pattern, exchange, false, nil))

		var want, got []string
		for _, key := range keys {
			confirm, err := ch.PublishWithDeferredConfirm(exchange, key, false, false, amqp.Publishing{})
			testkit.Must(t, err)
			confirm.Wait()

			_, arrived, err := ch.Get(queue.Name, true)
			if testkit.Must(t, err); arrived {
				want = append(want, key)
			}
			if wire.Matches(pattern, key) {
				got = append(got, key)
			}
		}
		if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
			t.Errorf("%q matches %q, and on RabbitMQ %q", pattern, got, want)
		}
	}
}

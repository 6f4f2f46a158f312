package testkit

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Dial connects a plain client to a broker until the end of the test.
func Dial(t testing.TB, url string) *amqp.Connection {
	t.Helper()
	conn, err := amqp.Dial(url)
	Must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// Channel returns a channel on a connection of its own.
func Channel(t testing.TB, url string) *amqp.Channel {
	t.Helper()
	ch, err := Dial(t, url).Channel()
	Must(t, err)
	return ch
}

// Declare declares durable queues.
func Declare(t testing.TB, ch *amqp.Channel, args amqp.Table, queues ...string) {
	t.Helper()
	for _, queue := range queues {
		_, err := ch.QueueDeclare(queue, true, false, false, false, args)
		Must(t, err)
	}
}

// Depth counts the messages of a queue that no consumer has.
func Depth(t testing.TB, ch *amqp.Channel, queue string) int {
	t.Helper()
	q, err := ch.QueueDeclarePassive(queue, true, false, false, false, nil)
	Must(t, err)
	return q.Messages
}

// Take waits for the next message of a queue, and removes it.
func Take(t testing.TB, ch *amqp.Channel, queue string) (d amqp.Delivery) {
	t.Helper()
	Until(t, "a message in "+queue, func() (ok bool) {
		var err error
		d, ok, err = ch.Get(queue, true)
		Must(t, err)
		return ok
	})
	return d
}

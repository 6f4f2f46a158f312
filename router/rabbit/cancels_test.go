package rabbit_test

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// RabbitMQ 4.3 sends one basic.cancel for each delivery that passes the consumer timeout. amqp091-go's reader serves the
// whole connection, and waits for 5 s whenever a listener has no room for one.
func TestAConsumerTimeoutDelaysNoOtherQueue(t *testing.T) {
	t.Parallel()
	const prefetched = 12
	const oneBlockedNotification = 4 * time.Second // of its 5 s, a part may be over
	r := newRig(t)
	if fmt.Sprint(testkit.Dial(t, r.url).Properties["version"]) < "4.3" {
		t.Skip("before RabbitMQ 4.3, the broker closes the channel")
	}

	slow := r.queue(amqp.Table{"x-queue-type": "quorum", "x-consumer-timeout": int64(1000)})
	other := r.queue(nil)
	sub := r.subscriber(rabbit.SubscriberConfig{Prefetch: prefetched})
	others := r.subscribe(sub, other)
	slows := r.subscribe(sub, slow)

	for range prefetched {
		r.send(slow, amqp.Publishing{})
		time.Sleep(40 * time.Millisecond) // deliveries that time out at the same moment share one cancel
	}
	defer r.receive(slows).Ack()

	// RabbitMQ 4.3.6 can fail to set its timer for the next delivery, until the queue gets another command.
	sent := prefetched
	r.eventually("the broker has taken the messages back", func() bool {
		if r.ready(slow) == sent {
			return true
		}
		r.send(slow, amqp.Publishing{})
		sent++
		return false
	})

	began := time.Now()
	r.send(other, amqp.Publishing{})
	r.receive(others).Ack()
	if waited := time.Since(began); waited >= oneBlockedNotification {
		t.Errorf("the other queue has waited for %s", waited)
	}
}

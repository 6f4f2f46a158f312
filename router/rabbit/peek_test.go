package rabbit_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (r *rig) peeker() broker.Broker {
	r.Helper()
	b, err := rabbit.NewBroker(r.conn, rabbit.PublisherConfig{})
	r.must(err)
	r.Cleanup(func() { _ = b.Close() })

	return b
}

// A short peek after a longer one meets what a crashed consumer leaves: more returned messages than it has asked for.
func TestPeeksOfAnyLengthKeepTheOrderOfTheQueue(t *testing.T) {
	t.Parallel()
	const n = 150
	for name, args := range map[string]amqp.Table{
		"classic":                {"x-queue-type": "classic"},
		"quorum":                 {"x-queue-type": "quorum"},
		"single active consumer": {"x-queue-type": "quorum", "x-single-active-consumer": true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			q := r.queue(args)
			for i := range n {
				r.send(q, amqp.Publishing{Headers: amqp.Table{"place": fmt.Sprint(i)}})
			}

			b := r.peeker()
			random := rand.New(rand.NewPCG(1, 1))
			for _, length := range []int{110, 1, 1 + random.IntN(n), 1 + random.IntN(n), 2 * n, 7, n} {
				r.wantReady(q, n)
				head, err := port.Peek(t.Context(), b, q, length)
				r.must(err)
				if len(head) != min(length, n) {
					t.Fatalf("a peek at %d messages has read %d", length, len(head))
				}
				for i, metadata := range head {
					if metadata["place"] != fmt.Sprint(i) {
						t.Fatalf("in a peek at %d messages, message %d is %s", length, i, metadata["place"])
					}
				}
			}
		})
	}
}

func TestAPeekIsRefusedWhereAReturnCouldDropAMessage(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	q := r.atLimit(3, 1)
	r.wantReady(q, 3)

	_, err := port.Peek(t.Context(), r.peeker(), q, 3)
	r.says(fmt.Sprint(err), "x-delivery-limit", "start the consumer")
	r.wantReady(q, 3)
}

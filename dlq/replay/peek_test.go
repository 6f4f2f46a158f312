package replay_test

import (
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestPeekTellsRequeuedMessagesFromLostOnes(t *testing.T) {
	for name, on := range map[string]func(*testing.T) connect{"rabbitmq": onRabbitMQ, "activemq": onActiveMQ} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "sqlite", on).start()
			kept := r.process(1)
			r.stock.stop()

			delivered := r.place(5)
			r.crash(len(delivered), delivered[0], delivered[3])
			lost, live := []string{delivered[1], delivered[2], delivered[4]}, r.place(2)
			r.awaitQueue(broker.Count{Waiting: 4})
			r.lists(delivered[:3], 4, "--peek 1000")

			for _, r.config.Peek = range []int{2, 1000} {
				r.lists(lost, 4)
				r.awaitQueue(broker.Count{Waiting: 4})
			}

			r.stock.start()
			r.ranOnce(kept, []string{delivered[0], delivered[3]}, live)
		})
	}
}

func TestAPeekKeepsTheOrderOfTheQueue(t *testing.T) {
	for name, on := range map[string]func(*testing.T) connect{"rabbitmq": onRabbitMQ, "activemq": onActiveMQ} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "sqlite", on).start()
			r.process(1)
			r.stock.stop()
			placed := r.place(450) // more than a page of ActiveMQ's browser

			for _, n := range []int{20, 3, 450, 450} {
				r.awaitQueue(broker.Count{Waiting: len(placed)})
				head, err := port.Peek(t.Context(), r.config.Broker, r.config.Broker.Queue(r.topic.Name), n)
				testkit.Must(t, err)

				var got []string
				for _, metadata := range head {
					got = append(got, metadata["event_id"])
				}
				if !slices.Equal(got, placed[:n]) {
					t.Fatalf("a peek at %d messages has read %v, want %v", n, got, placed[:n])
				}
			}
		})
	}
}

// crash takes n messages, acknowledges all but the unfinished ones, and leaves no claim.
func (r *rig) crash(n int, unfinished ...string) {
	r.t.Helper()
	sub, err := r.config.Broker.Subscriber(broker.SubscriberConfig{Queues: true, Concurrency: n, CloseTimeout: 200 * time.Millisecond})
	testkit.Must(r.t, err)
	messages, err := sub.Subscribe(r.t.Context(), r.config.Broker.Queue(r.topic.Name))
	testkit.Must(r.t, err)

	for range n {
		if msg := <-messages; !slices.Contains(unfinished, msg.Metadata["event_id"]) {
			msg.Ack()
		}
	}
	testkit.Must(r.t, sub.Close())
}

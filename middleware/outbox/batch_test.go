package outbox_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
)

// TestBatchPublishes checks a batch handler that forwards its messages with one publish. Each event has an
// id of its own, and the correlation id of the message that it comes from.
func TestBatchPublishes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const messages = 50
	everywhere(t, func(r *rig) {
		broker := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
		defer broker.Close()
		r.relay(middleware.Trust(broker))
		forwarder, err := stack.New(r.box, middleware.Trust(broker), stack.Options{
			Config: stack.Config{Consumer: "forward"}, Delayer: noRetry(r),
		})
		testkit.Must(r, err)
		handler := forwarder.Batch(func(ctx context.Context, msgs []*message.Message) error {
			var out []*message.Message
			for _, msg := range msgs {
				forward := msg.Copy()
				forward.SetContext(msg.Context())
				out = append(out, forward)
			}
			all := msgs[0].Copy() // of the whole batch
			all.SetContext(ctx)
			tx, err := r.outbox.Tx(ctx)
			if err != nil {
				return err
			}
			if err := tx.Publish("all", all); err != nil {
				return err
			}
			return r.outbox.Publish("events", out...)
		})
		var handling sync.WaitGroup
		for i := range messages {
			handling.Go(func() {
				msg := message.NewMessage("", []byte("x"))
				msg.Metadata = message.Metadata{"event_id": fmt.Sprint("event-", i), "correlation_id": fmt.Sprint("chain-", i), "in": fmt.Sprint("chain-", i)}
				if err := handler(msg); err != nil {
					r.Error(err)
				}
			})
		}
		handling.Wait()
		seen := map[string]bool{}
		for i := range messages {
			seen[fmt.Sprint("event-", i)] = true
		}
		for topic, n := range map[string]int{"events": messages, "all": 1} {
			got, err := broker.Subscribe(r.Context(), topic)
			testkit.Must(r, err)
			for range n {
				msg := <-got
				msg.Ack()
				id := msg.Metadata.Get("event_id")
				if seen[id] {
					r.Errorf("%s: the event_id %q is not new", topic, id)
				}
				seen[id] = true
				if topic == "events" && msg.Metadata.Get("correlation_id") != msg.Metadata.Get("in") {
					r.Errorf("metadata %v", msg.Metadata)
				}
			}
		}
	})
}

// noRetry returns the delayer of a test in which no message may wait for a retry.
func noRetry(t testing.TB) stack.Delayer {
	return func(_ context.Context, msg *message.Message, _ time.Duration) error {
		t.Errorf("a message waits for a retry: %v", msg.Metadata)
		return nil
	}
}

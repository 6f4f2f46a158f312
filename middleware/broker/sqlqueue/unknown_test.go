package sqlqueue_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
)

// partition is a transport that fetches some messages of one lane together, as Kafka does.
type partition struct {
	broker.Broker

	messages []*message.Message
}

func (p partition) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	source := func(_ context.Context, _ string, feed *pump.Feed) (func(), error) {
		return func() {
			d := broker.Delivery{Broker: memorybroker.Name, Queue: queue, Route: topic, Lane: "a", Stopping: feed.Stopping}
			for _, msg := range p.messages {
				feed.Push(pump.Item{Message: msg, Delivery: d, Done: func(bool) {}})
			}
			<-feed.Stopping.Done()
		}, nil
	}

	return pump.New(context.Background(), c, slog.New(slog.DiscardHandler), source), nil
}

// One transaction stores all fetched messages of a lane behind its retry.
func TestALostCommitLosesNoMessageBehindARetry(t *testing.T) {
	t.Parallel()
	source := testinbox.NewSource(t, "sqlite")
	synctest.Test(t, func(t *testing.T) {
		pool := faultdb.Open(t, "sqlite", source)
		r := newRig(t, pool.DB)
		transport := partition{r.server.Connect("stock"), []*message.Message{event("a", 0), event("a", 1), event("a", 2)}}
		b, err := sqlqueue.Open(t.Context(), r.db, transport, sqlqueue.Config{Logger: new(testkit.Log).Logger()})
		testkit.Must(t, err)
		sub, err := b.Subscriber(broker.SubscriberConfig{})
		testkit.Must(t, err)
		defer sub.Close()
		messages, err := sub.Subscribe(t.Context(), topic)
		testkit.Must(t, err)

		first := <-messages
		synctest.Wait() // the transport has fetched the others
		testkit.Must(t, b.(broker.Delayer).Delay(t.Context(), queue, first, time.Hour))
		lost := pool.LoseCommit("INTO sekali_queued", false)
		first.Ack()
		time.Sleep(time.Minute)

		if !lost() {
			t.Fatal("no COMMIT was lost")
		}
		if n := r.rows("behind = 1"); n != 2 {
			t.Errorf("%d messages wait behind the retry, want 2", n)
		}
	})
}

package pump_test

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/memory"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestASmallMessageOvertakesNoLargeOneInThePrefetch(t *testing.T) {
	const count = 500
	random := rand.New(rand.NewPCG(1, 2))
	large := make([]byte, memory.Small+1)

	s := pump.New(t.Context(), broker.SubscriberConfig{}, slog.Default(), func(_ context.Context, _ string, f *pump.Feed) (func(), error) {
		stopping, stop := context.WithCancel(f.Stopping)
		prefetch := f.NewPrefetch(stopping, stop)

		return func() {
			for i := range count {
				msg := message.NewMessage(strconv.Itoa(i), nil)
				if random.IntN(10) == 0 {
					msg.Payload = large
				}
				prefetch.Push(pump.Item{Message: msg, Delivery: broker.Delivery{Stopping: stopping}, Done: func(bool) {}})
			}
			<-stopping.Done()
		}, nil
	})
	defer s.Close()

	handled := make(chan string, count)
	s.SetHandler("orders", func(msg *message.Message) {
		handled <- msg.UUID
		msg.Ack()
	})
	if _, err := s.Subscribe(t.Context(), "orders"); err != nil {
		t.Fatal(err)
	}

	for i := range count {
		if got := <-handled; got != strconv.Itoa(i) {
			t.Fatalf("message %s came in place of %d", got, i)
		}
	}
}

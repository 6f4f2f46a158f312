package pump_test

import (
	"context"
	"log/slog"
	"runtime"
	"testing"
	"testing/synctest"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// synctest fails this test if a message is never done, or if a worker outlives Close.
func TestAnIdleFeedHandlesEachLaterMessageOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var feed *pump.Feed
		source := func(_ context.Context, _ string, f *pump.Feed) (func(), error) {
			feed = f
			return func() { <-f.Stopping.Done() }, nil
		}
		s := pump.New(t.Context(), broker.SubscriberConfig{}, slog.Default(), source)
		defer s.Close()

		runs := 0
		s.SetHandler("orders", func(msg *message.Message) {
			runs++
			msg.Ack()
			if msg.UUID == "exits" {
				runtime.Goexit()
			}
		})
		if _, err := s.Subscribe(t.Context(), "orders"); err != nil {
			t.Fatal(err)
		}

		done := make(chan bool, 1)
		for i, id := range []string{"first", "exits", "last"} {
			feed.Push(pump.Item{
				Message: message.NewMessage(id, nil), Delivery: broker.Delivery{Stopping: feed.Stopping},
				Done: func(acked bool) { done <- acked },
			})
			acked := <-done
			synctest.Wait()
			if !acked || runs != i+1 {
				t.Fatalf("%s: acked %v after %d runs in all", id, acked, runs)
			}
		}
	})
}

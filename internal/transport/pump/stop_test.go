package pump

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestAStopWaitsForBeforeStopWithinItsLimit(t *testing.T) {
	const limit = 5 * time.Second

	for _, needs := range []time.Duration{time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			source := func(_ context.Context, _ string, f *Feed) (func(), error) {
				f.BeforeStop(func() {
					select {
					case <-time.After(needs):
					case <-f.Stopping.Done():
					}
				})
				return func() { <-f.Stopping.Done() }, nil
			}
			s := New(t.Context(), broker.SubscriberConfig{}, slog.Default(), source)
			s.DelayStops(limit)
			if _, err := s.Subscribe(t.Context(), "orders"); err != nil {
				t.Fatal(err)
			}

			began := time.Now()
			s.Close()
			if took := time.Since(began); took != min(needs, limit) {
				t.Errorf("Close took %s for work of %s", took, needs)
			}
		})
	}
}

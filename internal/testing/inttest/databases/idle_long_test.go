//go:build long

package databases

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// TestIdleOnBrokers reports its figures with -v. It mostly waits, so give it a -parallel of 4.
func TestIdleOnBrokers(t *testing.T) {
	for name, c := range map[string]struct {
		broker  func(testing.TB) string
		ordered int
	}{
		"readme":     {testkit.NewVirtualHost, 0},
		"everything": {testkit.ActiveMQURL, 2}, // here it also looks for redrives
	} {
		t.Run(name, func(t *testing.T) {
			for driver := range drivers {
				t.Run(driver, func(t *testing.T) {
					t.Parallel()
					s := newIdleService(testkit.Name(t), c.broker(t), c.ordered)
					leader, standby := routes(t, driver)
					s.start(t, leader)
					s.start(t, standby)
					checkRates(t, leader, standby, mostTripsIfSlow)
				})
			}
		})
	}
}

// A queue with lanes has a lease of its own. Load can only lower the count.
func TestAnIdleQueueWithLanesWritesLittle(t *testing.T) {
	t.Parallel()
	const mostWrites = 50
	r, counts := countedRoute(t)
	config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(t.Context(), r.database(t), testkit.NewVirtualHost(t), config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, app.Close()) })

	handle := func(context.Context, int) error { return nil }
	service.Handle(app, service.Topic[int]{Name: "orders"}, handle, service.Options{Lane: "header:order"})
	testkit.Serve(t, app)

	if _, writes := counts.inAnIdleMinute(t); writes > mostWrites {
		t.Errorf("want at most %d writes", mostWrites)
	}
}

// TestDelayAfterIdleness reports the time from a commit in another instance until a handler has the event.
func TestDelayAfterIdleness(t *testing.T) {
	for driver := range drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := newIdleService(testkit.Name(t), testkit.NewVirtualHost(t), 0)
			leader, standby := routes(t, driver)
			s.start(t, leader)
			other := s.start(t, standby)

			delays := make([]time.Duration, 9)
			for i := range delays {
				time.Sleep(settling + rand.N(time.Second))
				delays[i] = s.publish(t, other).Round(time.Millisecond)
			}
			slices.Sort(delays)
			t.Logf("median %s, worst %s", delays[len(delays)/2], slices.Max(delays))
		})
	}
}

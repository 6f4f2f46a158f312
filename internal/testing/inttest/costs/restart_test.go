//go:build !race

package costs

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The limits leave room for longer handshakes, and for the background jobs that begin with a start.
func TestRoundTripsOfARestart(t *testing.T) {
	testkit.FullOnly(t)
	for _, c := range []struct {
		driver                string
		handlers, open, start int
	}{
		{postgres, 1, 48, 100},  // measured: 44 and 65
		{postgres, 20, 48, 150}, // 44 and 84
		{mysql, 1, 92, 165},     // 86 and 118
		{mysql, 20, 92, 290},    // 86 and 205
	} {
		t.Run(fmt.Sprint(c.driver, "/", c.handlers), func(t *testing.T) {
			t.Parallel()
			s := newShop(t, c.driver, c.handlers)
			s.open()
			s.start()
			s.must(s.app.Close())

			open := lowest(2, func() counts {
				defer func() { s.must(s.app.Close()) }()
				return s.measure(s.open)
			})
			start := lowest(3, func() counts {
				s.open()
				defer func() { s.must(s.app.Close()) }()
				return s.measure(func() { s.must(s.app.Start(t.Context())) })
			})

			t.Logf("Open takes %d round trips, and Start %d", open.trips, start.trips)
			if open.trips > c.open || start.trips > c.start {
				t.Errorf("want at most %d and %d", c.open, c.start)
			}
		})
	}
}

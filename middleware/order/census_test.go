package order_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

func TestIdleConsumerReleasesWhatAnEndedProcessHasHeld(t *testing.T) {
	t.Parallel()
	testinbox.Each(t, func(t *testing.T, database string) {
		s := newShop(t, database)
		idle := s.consumer(t, "stock", order.Config{}, "a")
		idle.deliver(event("a", 1))

		s.consumer(t, "stock-ended", order.Config{}).deliver(event("a", 2))
		testkit.Exec(t, s.db, "UPDATE sekali_order_held SET consumer = 'stock'")

		idle.await("a", 12, 0)
	})
}

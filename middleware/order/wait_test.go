package order_test

import (
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
)

func TestSuccessorThatWasHeldDuringARunFollowsInItsDelivery(t *testing.T) {
	t.Parallel()
	r := newShop(t, "lib/pq").consumer(t, "follows", order.Config{}, "a")
	var running sync.WaitGroup
	running.Go(func() { r.deliver(event("a", 1, "do", "pause")) })
	receive(t, r.gate)

	r.deliver(event("a", 2))
	r.gate <- struct{}{}
	running.Wait()
	if trail := testkit.Count(t, r.db, "SELECT trail FROM trails"); trail != 12 {
		t.Errorf("the trail is %d, want 12", trail)
	}
}

package order_test

import (
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
)

// worker reports that it is given up, and comes back when the test says so.
type worker struct{ yielded, back chan struct{} }

func (w worker) Yield(wait func()) {
	w.yielded <- struct{}{}
	<-w.back
	wait()
}

func (w worker) of(msg *message.Message) *message.Message {
	msg.SetContext(inbound.WithAMQP(msg.Context(), &inbound.AMQP{Queue: "waits", Worker: w}))
	return msg
}

func TestFirstSuccessorsOfASlowMessageGiveUpTheirWorkers(t *testing.T) {
	t.Parallel()
	r := newShop(t, "lib/pq").consumer(t, "waits", order.Config{}, "a", "b")
	w := worker{make(chan struct{}, 20), make(chan struct{})}
	var running sync.WaitGroup
	running.Go(func() { r.deliver(w.of(event("a", 1, "do", "pause"))) })
	receive(t, r.gate)

	for n := 2; n <= 8; n++ {
		running.Go(func() { r.deliver(w.of(event("a", n))) })
		receive(t, w.yielded)
	}

	// The ninth message of a group keeps its worker, as do those without a predecessor here. None waits for the slow one.
	settled := make(chan struct{})
	running.Go(func() {
		defer close(settled)
		r.deliver(w.of(event("a", 9)), w.of(event("b", 2)), w.of(event("b", 1)))
	})
	select {
	case <-settled:
	case <-w.yielded:
		t.Error("another message gave up its worker")
	}
	close(w.back)
	r.await("b", 12, 0)

	r.gate <- struct{}{}
	running.Wait()
	r.await("a", 123456789, 0)
}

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

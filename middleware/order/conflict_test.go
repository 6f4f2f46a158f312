package order_test

import "testing"

func TestEarlyMessagesWithOneKeyAndOtherContentAreBothHeld(t *testing.T) {
	t.Parallel()
	r := newFaultyRig(t)
	other := event("g", 2)
	other.Payload = []byte(`{"amount": 7}`)

	r.deliver(event("g", 2), event("g", 2))
	r.holds(1)
	r.deliver(other)
	r.holds(2)
}

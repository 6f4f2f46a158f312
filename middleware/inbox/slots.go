package inbox

import (
	"github.com/sekali-mq/sekali/internal/slots"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func slotsOf(store driver.Store) *slots.Pool {
	if s, ok := store.(slots.Sharer); ok {
		return s.Slots()
	}
	return new(slots.Pool)
}

// takeSlot waits until the run can take a connection and still leave one free.
func (r *run) takeSlot() (slots.Slot, error) {
	if outer, ok := r.caller.Value(runKey{}).(*run); ok && outer.inbox.slots == r.inbox.slots {
		return slots.Slot{}, nil // the free connection is for what handlers do
	}
	return r.inbox.slots.Take(r, r.inbox.store.MaxOpen())
}

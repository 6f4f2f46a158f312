package inbox

import (
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func slotsOf(store driver.Store) *txn.Slots {
	if s, ok := store.(txn.SlotSharer); ok {
		return s.Slots()
	}
	return new(txn.Slots)
}

// takeSlot waits until the run can take a connection and still leave one free.
func (r *run) takeSlot() (txn.Slot, error) {
	if outer := runOf(r.caller); outer != nil && outer.inbox.slots == r.inbox.slots {
		return txn.Slot{}, nil // the free connection is for what handlers do
	}
	return r.inbox.slots.Take(r, r.inbox.store.MaxOpen())
}

package inbox

import (
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func slotsOf(store driver.Store) *sqldb.Slots {
	if s, ok := store.(sqldb.SlotSharer); ok {
		return s.Slots()
	}
	return new(sqldb.Slots)
}

// takeSlot waits until the run can take a connection and still leave one free.
func (r *run) takeSlot() (sqldb.Slot, error) {
	if outer := runOf(r.caller); outer != nil && outer.inbox.slots == r.inbox.slots {
		return sqldb.Slot{}, nil // the free connection is for what handlers do
	}
	return r.inbox.slots.Take(r, r.inbox.store.MaxOpen())
}

package pump

import (
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

var _ inbound.Lookahead = (*entry)(nil)

// Waiting implements inbound.Lookahead for a feed without lanes.
func (e *entry) Waiting() (next inbound.Preview, ok bool) {
	f := e.feed
	item, ok := f.firstReady()
	if !ok && e.HeldBack != nil {
		item, ok = e.HeldBack()
	}
	if !ok {
		return next, false
	}

	waiting := &entry{Item: item, feed: f}
	return letter.PreviewOf(waiting.copyIn(f.alive)), true
}

// firstReady returns the item that next would return, unless it is being moved to the database.
func (f *Feed) firstReady() (Item, bool) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if len(f.ready) == 0 || f.ready[0].stored || f.ready[0].reserved {
		return Item{}, false
	}

	return f.ready[0].Item, true
}

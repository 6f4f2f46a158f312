package pump

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Followers are the next messages of an unsettled message's Delivery.Lane. The receiver of that message may store them
// together with it, in which case they are never delivered. The zero value has none.
type Followers struct {
	// Messages are in the order of the lane.
	Messages []*message.Message

	entries []*entry
}

// FollowersOf reserves at most limit followers. The caller must call Settle before it acks or nacks msg.
func FollowersOf(msg *message.Message, limit int) Followers {
	first, ok := entryOf(msg)
	if !ok {
		return Followers{}
	}

	found := Followers{entries: first.feed.reserve(first, limit)}
	for _, e := range found.entries {
		found.Messages = append(found.Messages, e.copyIn(first.feed.alive))
	}

	return found
}

func (f *Feed) reserve(first *entry, limit int) (reserved []*entry) {
	f.mu.Lock()
	defer f.mu.Unlock()

	waiting := f.ready
	if f.hasLanes() {
		waiting = f.lanes[lane{first.Delivery.Lane, true}]
	}

	for _, e := range waiting {
		if e == first || e.Delivery.Lane != first.Delivery.Lane {
			continue
		}
		if len(reserved) == limit || e.Delivery.Stopping != first.Delivery.Stopping { // another session or partition
			break
		}

		e.reserved = true
		reserved = append(reserved, e)
	}

	return reserved
}

// Settle acknowledges the first stored followers. The others are delivered as usual.
func (s Followers) Settle(stored int) {
	if len(s.entries) == 0 {
		return
	}

	f := s.entries[0].feed
	f.mu.Lock()
	for i, e := range s.entries {
		e.reserved = false
		e.stored = i < stored
	}
	if !f.hasLanes() { // otherwise an entry leaves its lanes when its turn comes
		f.ready = slices.DeleteFunc(f.ready, func(e *entry) bool { return e.stored })
	}
	stopped := f.stopped
	f.mu.Unlock()

	for i, e := range s.entries {
		if i < stored || stopped {
			e.Done(i < stored)
		}
	}
}

package pump

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Followers are messages that wait for their delivery behind an unsettled one. The receiver of that message may store them
// together with it, in which case they are never delivered. The zero value has none.
type Followers struct {
	// Messages are in the order of their lanes. In a single loop, they are in the order of their arrival.
	Messages []*message.Message

	entries []*entry
}

// FollowersOf reserves at most limit followers in the Delivery.Lane of msg. The caller must call Settle before it acks or
// nacks msg.
func FollowersOf(msg *message.Message, limit int) Followers { return followersOf(msg, limit, false) }

// FollowersInAllLanes is FollowersOf, and includes the other lanes in which no message is being handled.
func FollowersInAllLanes(msg *message.Message, limit int) Followers {
	return followersOf(msg, limit, true)
}

func followersOf(msg *message.Message, limit int, allLanes bool) Followers {
	first, ok := entryOf(msg)
	if !ok {
		return Followers{}
	}

	found := Followers{entries: first.feed.reserve(first, limit, allLanes)}
	for _, e := range found.entries {
		found.Messages = append(found.Messages, e.copyIn(first.feed.alive))
	}

	return found
}

func (f *Feed) reserve(first *entry, limit int, allLanes bool) (reserved []*entry) {
	f.mu.Lock()
	defer f.mu.Unlock()

	waiting := f.ready
	if f.hasLanes() {
		waiting = f.lanes[lane{first.Delivery.Lane, true}]
	}
	if f.hasLanes() && allLanes {
		waiting = slices.Concat(waiting, f.inIdleLanes())
	}

	for _, e := range waiting {
		if e == first || !allLanes && e.Delivery.Lane != first.Delivery.Lane {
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

// inIdleLanes returns the entries of the broker's lanes that wait only for a worker. The caller holds mu.
func (f *Feed) inIdleLanes() (all []*entry) {
	for _, e := range f.ready {
		if !e.reserved && !e.stored {
			all = append(all, f.lanes[lane{e.Delivery.Lane, true}]...)
		}
	}

	return all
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
	f.signal()

	for i, e := range s.entries {
		if i < stored || stopped {
			e.Done(i < stored)
		}
	}
}

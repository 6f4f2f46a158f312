package pump

import (
	"maps"
	"time"
)

// UnackedLister is a subscriber that knows which messages it has received from its broker, and has not settled.
type UnackedLister interface {
	// Unacked returns their arrival times in any order, or false if it cannot tell. It does not wait.
	Unacked(topic string) (arrivals []time.Time, known bool)
}

// Unacked implements UnackedLister.
func (s *Subscriber) Unacked(topic string) (arrivals []time.Time, known bool) {
	s.feeds.Range(func(feed, name any) bool {
		if f, ok := feed.(*Feed); ok && name == topic {
			arrivals = append(arrivals, f.arrivals()...)
		}
		return true
	})

	return arrivals, true
}

// arrivals returns a time for each entry that is not done.
func (f *Feed) arrivals() (all []time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()

	entries := maps.Clone(f.unsettled)
	for _, e := range f.ready {
		entries[e] = true
	}
	for _, inLane := range f.lanes {
		for _, e := range inLane {
			entries[e] = true
		}
	}

	for e := range entries {
		if !e.stored {
			all = append(all, e.arrived)
		}
	}

	return all
}

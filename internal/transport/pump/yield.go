package pump

import (
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"
)

// Place is the place of an unsettled message among the Concurrency of its feed. A receiver that has to wait can lend it
// to the other lanes.
type Place struct{ entry *entry }

// PlaceOf reports false if no other lane could use the place, or if the transport has named no Item.Window. With OrderBy,
// a waiting message would hold up other keys that share its result.
func PlaceOf(msg *message.Message) (place Place, canYield bool) {
	e, ok := entryOf(msg)
	canYield = ok && e.Window > 0 && e.feed.hasLanes() && e.feed.config.OrderBy == nil

	return Place{e}, canYield
}

// Window returns the message's Item.Window.
func (p Place) Window() int { return p.entry.Window }

// AskedToStop is closed when the subscription is asked to stop. The feed may go on for a moment, see DelayStops.
func (p Place) AskedToStop() <-chan struct{} { return p.entry.feed.asked }

// Held measures the message together with the later messages of its Delivery.Lane that the transport has fetched.
func (p Place) Held() (messages, bytes int) {
	f := p.entry.feed
	f.mu.Lock()
	defer f.mu.Unlock()

	entries := f.lanes[lane{p.entry.Delivery.Lane, true}]
	for _, e := range entries {
		bytes += len(e.Message.Payload)
	}

	return len(entries), bytes
}

// Yield lets other lanes have the place while wait runs. The message's own lane stays behind it.
//
// Afterwards, the message gets the next free place, before any message that has not been delivered. So many waits can
// end together without exceeding the Concurrency. Only a message whose delivery has stopped goes on without a place.
func (p Place) Yield(wait func()) {
	f := p.entry.feed
	f.mu.Lock()
	f.yielded++
	f.resumeYielded()
	f.mu.Unlock()
	f.signal()

	wait()

	resumed := make(chan struct{})
	f.mu.Lock()
	f.resuming = append(f.resuming, resumed)
	f.resumeYielded()
	f.mu.Unlock()

	select {
	case <-resumed:
	case <-p.entry.Delivery.Stopping.Done():
		f.mu.Lock()
		defer f.mu.Unlock()
		if i := slices.Index(f.resuming, resumed); i >= 0 {
			f.resuming = slices.Delete(f.resuming, i, i+1)
			f.yielded--
		}
	}
}

// freePlaces returns how many more entries may be delivered. The caller holds mu.
func (f *Feed) freePlaces() int { return f.config.Concurrency - len(f.unsettled) + f.yielded }

// resumeYielded gives the free places to the entries whose wait has ended. The caller holds mu.
func (f *Feed) resumeYielded() {
	for len(f.resuming) > 0 && f.freePlaces() > 0 {
		close(f.resuming[0])
		f.resuming = f.resuming[1:]
		f.yielded--
	}
}

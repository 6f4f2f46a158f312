package tablequeue

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/transport/pump"
)

const (
	// longestWait counts from a message's arrival, so the waits within a lane do not add up. It is far below the time
	// after which a broker takes a message back.
	longestWait = 5 * time.Second
	// All waiting arrivals share one query. The pause after it grows with their number, as its cost does.
	lookPause    = 15 * time.Millisecond
	pausePerLane = 100 * time.Microsecond
	// Waiting arrivals may fill waitingShare of their transport's window, and have waitingBytes.
	waitingShare = 3.0 / 4
	waitingBytes = 16 << 20
)

// waitingRoom lets arrivals wait in memory, unacknowledged, until their lane has left the table.
//
// Storing a message costs the database several times as much as running it, and keeps its lane in the table, where the
// next arrival must follow it. With many lanes, a backlog would then last as long as the traffic. So the first arrival of
// a lane that drains gives up its worker and waits, and the later ones wait behind it in the feed.
//
// The transport delivers only a window of unacknowledged messages, and other keys need a part of that. When the room is
// full, the lanes with the most arrivals leave it first, because one transaction stores all arrivals of a lane.
//
// The room never decides the order: each arrival that leaves it asks the table whether it may run.
type waitingRoom struct {
	queue queued.Queue

	looking  chan struct{} // has an entry while one of the arrivals looks at the table for all
	nextLook time.Time     // belongs to that arrival

	mu      sync.Mutex
	waiting map[*arrival]bool
}

// arrival is the first live message of a lane that has rows.
type arrival struct {
	lane    queued.LaneID
	place   pump.Place
	dismiss context.CancelFunc
}

func newWaitingRoom(queue queued.Queue) *waitingRoom {
	return &waitingRoom{queue: queue, looking: make(chan struct{}, 1), waiting: make(map[*arrival]bool)}
}

// wait returns when the lane no longer drains, when the arrival must make room, at the deadline, or at a stop.
func (r *waitingRoom) wait(ctx context.Context, lane queued.LaneID, place pump.Place, deadline time.Time) {
	staying, dismiss := context.WithDeadline(ctx, deadline)
	defer dismiss()

	a := &arrival{lane: lane, place: place, dismiss: dismiss}
	r.mu.Lock()
	r.waiting[a] = true
	r.mu.Unlock()
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.waiting, a)
	}()

	select {
	case r.looking <- struct{}{}:
		defer func() { <-r.looking }()
	case <-staying.Done():
		return
	}

	for staying.Err() == nil && backoff.Sleep(staying, time.Until(r.nextLook)) == nil {
		r.look(ctx) // the deadline must not interrupt a query, which would cost its connection
	}
}

// look dismisses the arrivals that have no reason or no room to wait. After an error, that is all of them: they then
// meet the error themselves, and report it.
func (r *waitingRoom) look(ctx context.Context) {
	r.mu.Lock()
	arrivals := slices.Collect(maps.Keys(r.waiting))
	r.mu.Unlock()

	lanes := make([]queued.LaneID, len(arrivals))
	for i, a := range arrivals {
		lanes[i] = a.lane
	}
	draining, err := r.queue.Draining(ctx, lanes)
	r.nextLook = time.Now().Add(lookPause + time.Duration(len(lanes))*pausePerLane)

	var staying []*arrival
	for _, a := range arrivals {
		if err == nil && draining[a.lane] && !a.isAskedToStop() {
			staying = append(staying, a)
		} else {
			a.dismiss()
		}
	}
	dismissSurplus(staying)
}

// isAskedToStop reports that the table's reader stops, so the lane will not drain here.
func (a *arrival) isAskedToStop() bool {
	select {
	case <-a.place.AskedToStop():
		return true
	default:
		return false
	}
}

// dismissSurplus keeps as many lanes as fit, beginning with those that have the fewest arrivals.
func dismissSurplus(arrivals []*arrival) {
	type load struct {
		arrival         *arrival
		messages, bytes int
	}
	loads := make([]load, len(arrivals))
	for i, a := range arrivals {
		messages, bytes := a.place.Held()
		loads[i] = load{a, messages, bytes}
	}
	slices.SortFunc(loads, func(a, b load) int {
		return cmp.Or(cmp.Compare(a.messages, b.messages), cmp.Compare(a.arrival.lane, b.arrival.lane))
	})

	var messages, bytes int
	for _, l := range loads {
		room := int(waitingShare * float64(l.arrival.place.Window()))
		if messages+l.messages > room || bytes+l.bytes > waitingBytes {
			l.arrival.dismiss()
			continue
		}
		messages += l.messages
		bytes += l.bytes
	}
}

package tablequeue

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

const (
	// storeRows limits the arrivals that share a transaction, and how far a pace looks into its lane.
	storeRows = 2 * pageRows
	// refillShare is the credit for each row that a lane has finished.
	refillShare = 15.0 / 16
	// A lane that has used all its credit for overloadAfter gets only overloadShare. It cannot keep up in the table, and
	// runs faster once it has left it.
	overloadAfter = 10 * time.Second
	overloadShare = 1.0 / 4
	// pacedLanes limits the lanes whose pace a queue remembers.
	pacedLanes = 1024
)

// pace makes a running lane shrink, however busy its key is. If each arrival were stored, the lane would
// never leave the table. So an arrival needs credit, and without credit it waits unacknowledged for the page to end.
//
// The pace is read from the table, because the lane's rows may run in another process.
type pace struct {
	front   int64   // the front row of the page that was last seen running
	next    []int64 // the rows that were then behind it
	credit  float64
	spareAt time.Time // when a page last ended with credit left
	passes  bool      // the front row was last seen pending, so an arrival may be due as soon as it is stored
	slow    bool      // the page has outlasted one wait, so no further arrival waits for it
}

// observe notes a new page. It allows fewer arrivals than have finished, and near the lane's end fewer than are left.
func (p *pace) observe(head queued.Head) {
	finished := max(pageRows, len(p.next)) // at least, or the lane has only begun to run
	if len(head.Next) > 0 && slices.Contains(p.next, head.Next[0]) {
		finished = slices.Index(p.next, head.Next[0])
	}

	if p.front == 0 || p.credit >= 1 {
		p.spareAt = time.Now()
	}
	share := refillShare
	if time.Since(p.spareAt) > overloadAfter {
		share = overloadShare
	}

	*p = pace{front: head.Front, next: head.Next, credit: p.credit + share*float64(finished), spareAt: p.spareAt, passes: head.Pending}
	if left := len(head.Next); left < storeRows {
		p.credit = min(p.credit, float64(left))
	}
}

func (p *pace) spend(rows int) { p.credit = max(0, p.credit-float64(rows)) }

// awaitRoom returns how many arrivals may be stored in a lane, or 0 if the lane has left the table.
func (u *queue) awaitRoom(ctx context.Context, lane queued.LaneID, p *pace) (int, error) {
	deadline := time.Now().Add(pageTime)
	for {
		head, err := u.Head(ctx, lane, p.front, storeRows)
		if head.Front == 0 || err != nil {
			return 0, err
		}
		if head.Due { // readers skip a row while an arrival has locked it
			u.signal()
		}
		p.passes = head.Pending
		if !head.Running {
			return storeRows, nil
		}

		if head.Front != p.front {
			p.observe(head)
		}
		p.slow = p.slow || !time.Now().Before(deadline)
		if p.slow {
			return storeRows, nil
		}
		if p.credit >= 1 {
			return int(p.credit), nil
		}

		u.awaitPage(ctx, head.Front, deadline)
	}
}

// awaitPage returns when a front row no longer runs, at the deadline, or when ctx ends.
func (u *queue) awaitPage(ctx context.Context, front int64, deadline time.Time) {
	waits := backoff.New(4*time.Millisecond, 40*time.Millisecond)
	for backoff.Sleep(ctx, waits.Next()) == nil {
		if !time.Now().Before(deadline) || !u.IsHeld(ctx, front) {
			return
		}
	}
}

// paces has the pace of the lanes that have lately run and got arrivals.
type paces struct {
	mu     sync.Mutex
	byLane map[queued.LaneID]pace
}

// take removes the pace of a lane. A lane has one arrival at a time.
func (s *paces) take(lane queued.LaneID) pace {
	s.mu.Lock()
	defer s.mu.Unlock()

	p := s.byLane[lane]
	delete(s.byLane, lane)

	return p
}

func (s *paces) put(lane queued.LaneID, p pace) {
	if p.front == 0 {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byLane == nil || len(s.byLane) == pacedLanes {
		s.byLane = make(map[queued.LaneID]pace)
	}
	s.byLane[lane] = p
}

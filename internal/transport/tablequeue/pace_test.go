package tablequeue

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

// drainLane finishes one page in each 100 ms, in which so many messages arrive. It returns the pages until the lane was
// empty, and the most arrivals that waited while the lane was long.
func drainLane(backlog, page, arrivals int) (pages, mostWaiting int) {
	var p pace
	waiting := 0
	for front, last := 1, backlog; front <= last && pages < 100*backlog; pages++ {
		head := queued.Head{Front: int64(front)}
		for id := front + 1; id <= min(last, front+storeRows); id++ {
			head.Next = append(head.Next, int64(id))
		}
		front = min(front+page, last+1)

		p.observe(head)
		stored := min(waiting+arrivals, int(p.credit))
		p.spend(stored)
		last += stored
		waiting += arrivals - stored
		if len(head.Next) == storeRows {
			mostWaiting = max(mostWaiting, waiting)
		}
		<-time.After(100 * time.Millisecond)
	}

	return pages, mostWaiting
}

func TestARunningLaneEndsAtAnyRateOfArrivals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, page := range []int{1, 10, pageRows + 1} {
			const backlogPages = 1000
			if pages, _ := drainLane(backlogPages*page, page, 2*page); pages > 2*backlogPages {
				t.Errorf("pages of %d: an overloaded lane took %d pages", page, pages)
			}

			pages, waiting := drainLane(backlogPages*page, page, page*8/10)
			if pages > 6*backlogPages || waiting > 0 {
				t.Errorf("pages of %d: a lane at 80%% took %d pages, and made %d arrivals wait", page, pages, waiting)
			}
		}
	})
}

func TestARetryInFrontEarnsNoCredit(t *testing.T) {
	head := queued.Head{Front: 1}
	for id := range int64(storeRows) {
		head.Next = append(head.Next, 2+id)
	}

	var p pace
	p.observe(head)
	p.spend(storeRows)
	head.Front = 10 * storeRows
	p.observe(head)

	if p.credit != 0 {
		t.Errorf("no row has left the lane, and yet %.0f arrivals may be stored", p.credit)
	}
}

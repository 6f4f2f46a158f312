package tablequeue

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

func TestOnlyLargeBurstsShareALookup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b burst
		for i, c := range []struct{ size, alone int }{
			{1, 1}, {3, 3}, {100, sharedFrom - 1}, {100, 0}, {1, 0}, {1, 1},
		} {
			received := time.Now()
			time.Sleep(time.Millisecond)

			alone := 0
			for range c.size {
				if !b.join(received) {
					alone++
				}
			}
			if alone != c.alone {
				t.Errorf("burst %d: %d of %d messages ask alone, want %d", i, alone, c.size, c.alone)
			}
		}
	})
}

func TestBurstsStopSharingLookupsThatCostMoreThanTheySave(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const bursts, slow = 100, 100 * time.Millisecond
		var b burst
		for _, c := range []struct {
			size    int
			takes   time.Duration
			lookups int
		}{{1000, slow, bursts}, {sharedFrom, slow, 4}, {sharedFrom, time.Millisecond, bursts}} {
			time.Sleep(time.Minute)

			lookups := 0
			for range bursts {
				received := time.Now()
				time.Sleep(time.Millisecond)
				for range c.size - 1 {
					b.join(received)
				}
				if b.join(received) {
					b.noteLookup(time.Now().Add(-c.takes))
					lookups++
				}
			}
			if lookups != c.lookups {
				t.Errorf("%+v: %d lookups", c, lookups)
			}
		}
	})
}

func TestAFullLaneCacheForgetsNoRetry(t *testing.T) {
	const retries = 10 * cachedLanes
	c := laneCache{readAt: time.Now(), lanes: make(map[queued.LaneID]time.Time)}

	for n := range retries {
		row := queued.Row{Message: message.NewMessage("", nil), Lane: strconv.Itoa(n)}
		c.add(row.LaneID())
		if maybe, _ := c.answer(row, time.Time{}); !maybe {
			t.Fatalf("a message would pass retry %d", n)
		}
	}
	if len(c.lanes) > 2*cachedLanes {
		t.Errorf("the cache has grown to %d lanes", len(c.lanes))
	}
}

package tablequeue

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestALargeBacklogIsCountedRarelyAndItsEndAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var rows int64
		c := BehindCounter{writes: new(atomic.Int64), count: func(_ context.Context, limit int64) (int64, error) {
			if limit > 0 {
				return min(rows, limit), nil
			}
			return rows, nil
		}}

		for _, step := range []struct{ rows, want int64 }{
			{39, 39}, {1e6, 1e6}, {2e6, 1e6}, {3e6, 3e6}, {0, 0}, {1e6, 1e6},
		} {
			<-time.After(time.Minute)
			rows = step.rows
			c.writes.Add(1)
			if got := c.Count(t.Context()); got != step.want {
				t.Fatalf("counted %d at %+v", got, step)
			}
		}
	})
}

func TestAnIdleProcessReadsNoMoreOfALargerBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const seconds, every = 24 * 60 * 60, 20
		for _, rows := range []int64{20_000, 200_000} {
			var read, fullCounts int64
			c := BehindCounter{writes: new(atomic.Int64), count: func(_ context.Context, limit int64) (int64, error) {
				if limit == 0 {
					limit = rows
					fullCounts++
				}
				read += limit
				return limit, nil
			}}

			for range seconds / every {
				c.Count(t.Context())
				<-time.After(every * time.Second)
			}
			if read/seconds > 160 || fullCounts < 2 {
				t.Errorf("with %d rows, it read %d a second, and counted all %d times", rows, read/seconds, fullCounts)
			}
		}
	})
}

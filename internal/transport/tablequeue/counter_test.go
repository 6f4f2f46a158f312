package tablequeue

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestALargeBacklogIsCountedRarelyAndItsEndAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var rows int64
		c := BehindCounter{count: func(_ context.Context, limit int64) (int64, error) {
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
			if got := c.Count(t.Context()); got != step.want {
				t.Fatalf("counted %d at %+v", got, step)
			}
		}
	})
}

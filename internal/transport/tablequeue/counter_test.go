package tablequeue

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
)

// countedTable stands for the rows behind fronts. It remembers the cursor itself, because that is opaque.
type countedTable struct {
	BehindCounter

	rows, read int64
}

func newCountedTable(rows int64) *countedTable {
	c := &countedTable{rows: rows}
	c.writes = new(atomic.Int64)
	c.count = func(_ context.Context, _ queued.BehindCursor, limit int64) (int64, queued.BehindCursor, error) {
		left := c.rows
		if limit != fewRows {
			left = max(0, c.rows-c.current.rows)
		}
		c.read += min(left, limit)

		return min(left, limit), queued.BehindCursor{}, nil
	}

	return c
}

// after returns the result of the last of some calls.
func (c *countedTable) after(ctx context.Context, calls int) (n int64) {
	for range calls {
		n = c.Count(ctx)
	}

	return n
}

func TestALargeBacklogIsCountedInStepsAndItsEndAtOnce(t *testing.T) {
	c := newCountedTable(0)
	for _, step := range []struct {
		rows  int64
		calls int
		want  int64
	}{
		{39, 1, 39}, {1e5, 1, 1e5}, {1e6, 1, busyStep + 1}, {1e6, 4, 1e6}, {5e5, 2, 1e6}, {5e5, 1, 5e5}, {0, 1, 0}, {1e6, 5, 1e6},
	} {
		c.rows = step.rows
		c.writes.Add(1)
		if got := c.after(t.Context(), step.calls); got != step.want {
			t.Fatalf("counted %d at %+v", got, step)
		}
	}
}

func TestAnIdleProcessReadsNoMoreOfALargerBacklog(t *testing.T) {
	for _, rows := range []int64{2000, 20_000, 200_000} {
		c := newCountedTable(rows)
		c.Count(t.Context())

		for range 200 {
			c.read = 0
			if n := c.Count(t.Context()); n != rows || c.read > fewRows+idleStep+1 {
				t.Fatalf("it counted %d of %d rows, and read %d", n, rows, c.read)
			}
		}

		c.rows = rows / 2 // by another process
		if n := c.after(t.Context(), int(rows/idleStep)); n != c.rows {
			t.Errorf("it counted %d of %d rows", n, c.rows)
		}
	}
}

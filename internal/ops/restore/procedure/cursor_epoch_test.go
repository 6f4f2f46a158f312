package procedure

import (
	"context"
	"math"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
)

// changingLog has pages of ten offsets. A new leader has written each page.
type changingLog struct {
	offsets.Log

	cut int64
}

func (l *changingLog) Cut(context.Context, offsets.Position) (int64, error) { return l.cut, nil }

func (*changingLog) Read(_ context.Context, p offsets.Position) ([]offsets.Record, int64, error) {
	return []offsets.Record{{Offset: p.Next + 9, Stamp: offsets.Stamp{Epoch: p.Reached.Epoch + 1}}}, p.Next + 10, nil
}

func TestARereadingGoesOnUnderANewLeaderUnlessTheLogWasCut(t *testing.T) {
	log := &changingLog{cut: math.MaxInt64}
	c := &cursor{log: log}
	c.Found.End = 100
	for range 2 {
		if err := c.fill(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.page = nil
	}

	log.cut = 15
	if err := c.fill(t.Context()); err == nil || c.Next != 20 {
		t.Errorf("the cursor is at offset %d with error %v, want a failure at 20", c.Next, err)
	}
}

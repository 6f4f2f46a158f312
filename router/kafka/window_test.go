package kafka

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestThePositionStaysBelowTheFirstUnfinishedRecord(t *testing.T) {
	w, p := newWindow(broker.SubscriberConfig{}), newPartition(t.Context(), offsets.Position{Next: 3})
	for _, offset := range []int64{3, 4, 7, 8} {
		w.admit(t.Context(), p, entry{offset: offset})
	}

	for _, step := range []struct {
		offset int64
		acked  bool
		next   int64
	}{{4, true, 3}, {3, true, 7}, {7, false, 7}, {8, true, 7}} {
		if w.finish(p, entry{offset: step.offset}, step.acked, true); w.progress(p).next != step.next {
			t.Fatalf("after %+v, the progress is %+v", step, w.progress(p))
		}
	}
}

func TestTheWindowIsBounded(t *testing.T) {
	for name, c := range map[string]struct {
		record entry
		held   int
	}{
		"small records": {entry{}, windowRecords},
		"large records": {entry{bytes: 1 << 20}, 32},
		"a huge record": {entry{bytes: 2 * windowBytes}, 1},
		"a stuck key":   {entry{lane: "a"}, windowRecords / shares},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			w, p := newWindow(broker.SubscriberConfig{Concurrency: 8}), newPartition(t.Context(), offsets.Position{})
			go func() {
				for e := c.record; e.offset < 2*windowRecords && w.admit(ctx, p, e) != quit; {
					e.offset++
				}
			}()
			synctest.Wait()
			cancel()
			synctest.Wait()

			for offset := range p.open {
				w.finish(p, entry{offset: offset, lane: c.record.lane, bytes: c.record.bytes}, true, true)
			}
			if at := w.progress(p); at.next != int64(c.held) || w.held != (load{}) {
				t.Errorf("%s: the progress is %+v with %+v held, want %d records done", name, at, w.held, c.held)
			}
		})
	}
}

func TestARecordIsAFirstDeliveryOnlyBeyondAnEndThatThisOwnerHasRead(t *testing.T) {
	var w window
	p := newPartition(t.Context(), offsets.Position{})
	if w.isFirstDelivery(p, 1000) {
		t.Error("a record is a first delivery before any end of the log is known")
	}

	w.boundEarlierOwners(p, 10)
	w.boundEarlierOwners(p, 50)
	for offset, want := range map[int64]bool{9: false, 10: true, 49: true} {
		if got := w.isFirstDelivery(p, offset); got != want {
			t.Errorf("offset %d is a first delivery: %v, want %v", offset, got, want)
		}
	}
}

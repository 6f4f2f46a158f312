package kafka

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestARecordOfALaterLeaderStopsADetourOnlyBelowTheReader(t *testing.T) {
	w := newWindow(broker.SubscriberConfig{})
	p := newPartition(t.Context(), offsets.Position{})
	p.epoch = 2
	for offset := range int64(30) {
		w.admit(t.Context(), p, entry{offset: offset, stamp: offsets.Stamp{Epoch: 3}})
	}
	w.finish(p, entry{offset: 19}, true, true)

	if at := w.progress(p); at.next != 0 || at.reached != (offsets.Reached{Epoch: 3, Until: 20}) {
		t.Errorf("the progress does not cover the finished record: %+v", at)
	}
	if !w.confirm(p, 9, 9, 3) || !w.confirm(p, 30, 30, 4) {
		t.Error("an intact log has stopped the partition")
	}
	if w.confirm(p, 25, 26, 4) || w.progress(p).truncated != 25 || p.stopping.Err() == nil {
		t.Errorf("a replaced record has not stopped the partition: %+v", w.progress(p))
	}
}

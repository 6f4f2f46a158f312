package history

import (
	"testing"
	"time"
)

func TestOnlyMessagesThatNoHandlerRunsHaveWaited(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	arrivals := []time.Time{now.Add(-time.Minute), now.Add(-time.Hour), now}

	for running, want := range []Unacked{{3, 3, time.Hour, false}, {3, 2, time.Minute, false}, {3, 1, 0, false}, {Count: 3}, {Count: 3}} {
		if got := UnackedOf(arrivals, running, now); got != want {
			t.Errorf("%d run: %+v, want %+v", running, got, want)
		}
	}
	if got := UnackedOf([]time.Time{now.Add(-time.Millisecond)}, 0, now); got != (Unacked{}) {
		t.Errorf("a message in transit is reported: %+v", got)
	}
}

func TestAReportCountsWhileItsInstanceSendsHeartbeats(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	instances := []InstanceRow{
		{ID: "runs", Process: "runs", Seen: now.Add(-Every)}, {ID: "late", Seen: now.Add(-2 * Every)},
		{ID: "ended", Ended: true, Seen: now}, {ID: "older", Seen: now},
	}

	var written record
	for _, in := range instances[:3] {
		written.backlog.addUnacked(in.ID, Unacked{Count: 7, Waiting: 6, Age: time.Second, Uncounted: true}, in.Seen)
	}
	read, err := decode(Row{Buckets: written.encode("stock").Buckets, Errors: []byte("[]")})
	if err != nil {
		t.Fatal(err)
	}

	got := read.backlog.unackedReports(instances, now)
	if want := (UnackedReport{Unacked{7, 6, time.Second, true}, "runs"}); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want only %+v", got, want)
	}
}

package tablequeue_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// allowWaits gives the rig what arrivals need to wait in memory.
func (r *rig) allowWaits(window int) {
	r.concurrency = 2
	r.transport.window = window
}

// storeRunning stores messages whose lanes run in another process, until rig.endWaits.
func (r *rig) storeRunning(uuids ...string) {
	r.store(uuids...)
	testkit.Exec(r.t, r.direct, "UPDATE sekali_queued SET holder = 'other', due_at = 2 * due_at WHERE behind = 0")
}

func TestArrivalsWaitForDrainingLanesWithoutAWorkerOrARow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.allowWaits(128)
		r.storeRunning("a0", "b0", "c0", "d0")
		handled, stop := r.consume(nil, strings.Fields("a1 b1 c1 d1 a2 b2 c2 d2 z1")...)
		defer stop()

		time.Sleep(time.Second / 2)
		handled.want(t, "z1")
		time.Sleep(2 * time.Second)
		r.transport.acked.want(t, "z1")
		if n := r.count("behind = 1"); n > 0 {
			t.Errorf("%d arrivals are stored", n)
		}

		r.endWaits()
		r.awaitAcks()
		testkit.Until(t, "an empty table", func() bool { return r.count("true") == 0 })
		for _, lane := range []string{"a", "b", "c", "d"} {
			got := slices.DeleteFunc(handled.get(), func(uuid string) bool { return uuid[:1] != lane })
			if want := []string{lane + "0", lane + "1", lane + "2"}; !slices.Equal(got, want) {
				t.Errorf("a lane has run as %q, want %q", got, want)
			}
		}
	})
}

func TestTheBusiestLaneMakesRoomAndNoArrivalWaitsForLong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.allowWaits(8)
		r.storeRunning("a0", "b0")
		ofA := strings.Fields("a1 a2 a3 a4 a5 a6")
		handled, stop := r.consume(nil, slices.Concat(ofA, []string{"b1", "b2"})...)
		defer stop()

		time.Sleep(3 * time.Second)
		r.wantBehind(ofA...)
		if n := r.count("lane_name = 'b'"); n != 1 {
			t.Errorf("the lane that fits into the window has %d rows, want 1", n)
		}

		time.Sleep(4 * time.Second)
		if n := r.count("lane_name = 'b'"); n != 3 {
			t.Errorf("after the longest wait, the lane has %d rows, want 3", n)
		}
		r.awaitAcks()
		handled.want(t)
	})
}

func TestWaitingArrivalsAreStoredWhenTheirLaneGetsARetry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.allowWaits(128)
		r.storeRunning("a0")
		handled, stop := r.consume(nil, "a1", "a2")
		defer stop()

		time.Sleep(time.Second / 2)
		testkit.Exec(t, r.direct, "UPDATE sekali_queued SET holder = ''")
		time.Sleep(time.Second / 2)
		r.wantBehind("a1", "a2")
		handled.want(t)
	})
}

func TestAShutdownReturnsWaitingArrivalsAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.allowWaits(128)
		r.storeRunning("a0", "b0", "c0")
		handled, stop := r.consume(nil, "a1", "b1", "c1", "a2")

		time.Sleep(time.Second / 2)
		began := time.Now()
		stop()
		if took := time.Since(began); took > time.Second/2 {
			t.Errorf("the shutdown took %s", took)
		}
		handled.want(t)
		r.transport.acked.want(t)
	})
}

func TestNoFailureLetsAWaitingArrivalPassARetry(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, r *rig) {
		r.allowWaits(128)
		r.storeRetry()
		r.fault.Arm()
		handled, stop := r.consume(nil, "a1", "a2", "a3")
		defer stop()

		r.awaitAcks()
		handled.want(t)
		r.wantBehind("a1", "a2", "a3")
	})
}

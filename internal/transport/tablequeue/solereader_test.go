package tablequeue_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Each instance has a backlog, as the active one and a standby with many retries have.
func TestTheInstancesOfAQueueWithASoleReaderTakeTurns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const each = 12
		var running atomic.Int32
		var order uuidList
		handle := func(msg *message.Message) {
			if running.Add(1) > 1 {
				t.Errorf("%s runs beside another message", msg.UUID)
			}
			defer running.Add(-1)
			order.add(msg.UUID[:1])
			time.Sleep(300 * time.Millisecond)
		}

		first := newRig(t)
		second := *first
		second.restart()
		instances := map[string]*rig{"a": first, "b": &second}
		var stops []func()
		for name, r := range instances {
			var backlog []string
			for n := range each {
				backlog = append(backlog, fmt.Sprint(name, n))
			}
			r.transport.soleReader = true
			_, stop := r.consume(handle, backlog...)
			stops = append(stops, stop)
		}
		for _, r := range instances {
			r.awaitAcks()
		}
		for _, stop := range stops {
			stop()
		}

		if turns := slices.Compact(order.get()); len(turns) < 4 {
			t.Errorf("one instance has starved the other: %v", order.get())
		}
		const leases = "SELECT count(*) FROM sekali_turns WHERE ends_at > unixepoch('subsec') * 1e6 + 1e4"
		if n := testkit.Count(t, first.direct, leases); n > 0 {
			t.Errorf("%d leases have outlasted the stop", n)
		}
	})
}

func TestAQueueWithASoleReaderGoesOnAfterEachFaultOfItsLease(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, r *rig) {
		testkit.Exec(t, r.direct, "DELETE FROM sekali_turns")
		r.transport.soleReader = true
		r.fault.Arm()
		handled, stop := r.consume(nil, "a1", "b1")
		r.awaitAcks()
		stop()
		handled.want(t, "a1", "b1")
	})
}

func TestAVeryLongLaneOfAnyTransportIsReplacedByItsHash(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.transport.lanePadding = strings.Repeat(" ", wire.MaxValueBytes)

		var lanes uuidList
		_, stop := r.consume(func(msg *message.Message) {
			d, _ := broker.DeliveryOf(msg.Context())
			lanes.add(d.Lane)
		}, "a1", "a2", "b1")
		r.awaitAcks()
		stop()

		if got := lanes.get(); len(got[0]) > 100 || got[0] != got[1] || got[0] == got[2] {
			t.Errorf("the lanes are %.100q", got)
		}
	})
}

package tablequeue_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestAfterAnyFailureEachRowRunsOnceAndInOrder(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, r *rig) {
		r.store("a1", "a2", "a3")
		r.fault.Arm()
		nacked := false
		handled, stop := r.consume(func(msg *message.Message) {
			if msg.UUID == "a2" && !nacked {
				nacked = true
				msg.Nack()
			}
		})
		defer stop()

		testkit.Until(t, "an empty table", func() bool {
			if r.fault.Kind == faultdb.LostAnswer { // the reader may have leased a row without knowing it
				r.endWaits()
			}
			return r.count("true") == 0
		})
		handled.want(t, "a1", "a2", "a2", "a3")
	})
}

func TestAShutdownDeletesOnlyFinishedRowsAndReleasesTheOthers(t *testing.T) {
	t.Parallel()
	for _, unfinished := range []string{"a1", "a2"} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			r.store("a1", "a2", "a3")
			running := make(chan struct{})
			handled, stop := r.consume(func(msg *message.Message) {
				if msg.UUID != unfinished {
					inbound.From(msg.Context()).Settlement.Claimed.Store(true) // the page goes on
					return
				}
				d, _ := broker.DeliveryOf(msg.Context())
				close(running)
				<-d.Stopping.Done()
				msg.Nack()
			})

			<-running
			stop()
			finished := len(handled.get()) - 1
			if r.count("true") != 3-finished || r.count("behind = 0 AND holder = '' AND uuid = '"+unfinished+"'") != 1 {
				t.Errorf("%d rows are left and %d are leased, want %s free in front", r.count("true"), r.count("holder <> ''"), unfinished)
			}
		})
	}
}

func TestARunningRowIsRenewedAfterAnOutageAndDoesNotRunTwice(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.store("a1")
		finish := make(chan struct{})
		handled, stop := r.consume(func(*message.Message) { <-finish })
		testkit.Until(t, "the run", func() bool { return len(handled.get()) > 0 })

		r.pool.Fail("", faultdb.ErrLost)
		time.Sleep(queued.Lease)
		r.endWaits()
		if r.Ready() == nil {
			t.Error("Ready hides the outage")
		}

		r.heal()
		testkit.Until(t, "a renewal", func() bool { return r.count("due_at = 1") == 0 })
		testkit.Until(t, "Ready", func() bool { return r.Ready() == nil })
		close(finish)
		testkit.Until(t, "an empty table", func() bool { return r.count("true") == 0 })
		stop()
		handled.want(t, "a1")
	})
}

func TestAShutdownEndsDuringAnOutageAndLeavesTheRows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.store("a1", "a2")
		handled, stop := r.consume(func(*message.Message) { r.pool.Fail("", faultdb.ErrLost) })
		testkit.Until(t, "Ready reports the failure", func() bool { return r.Ready() != nil })

		stop()
		handled.want(t, "a1") // it has no claim, so a2 waits until its row is deleted
		r.wantBehind("a2")
	})
}

func TestAnIdleReaderReportsAFailedPollAndGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		handled, stop := r.consume(nil)
		defer stop()
		synctest.Wait()

		r.pool.Fail("", faultdb.ErrLost)
		testkit.Until(t, "Ready reports the failure", func() bool { return r.Ready() != nil })
		r.store("a1")
		r.heal()
		testkit.Until(t, "the row runs", func() bool { return slices.Contains(handled.get(), "a1") })
	})
}

func TestPrepareTakesTheRowsOfAFormerNameOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, r *rig) {
		r.store("a1")
		r.fault.Arm()
		err := r.Prepare(t.Context(), "renamed", tablequeue.Consumer{FormerNames: []string{queue}})
		if err == nil && r.count("topic = 'renamed'") != 1 {
			t.Error("Prepare has succeeded, and no consumer reads the row")
		}
	})
}

func TestOpenLanesEndsAHoldOrFails(t *testing.T) {
	t.Parallel()
	eachFault(t, func(t *testing.T, r *rig) {
		testkit.Must(t, r.other.Hold(t.Context(), "a", 1, message.NewMessage("a0", nil)))
		r.store("a1")
		recovering := true
		testkit.Must(t, r.Prepare(t.Context(), queue, tablequeue.Consumer{Recovering: func(context.Context) bool { return recovering }}))
		testkit.Must(t, r.OpenLanes(t.Context(), new(sqldb.IdleCheck), []string{queue}))
		r.wantBehind("a1")

		recovering = false
		r.fault.Arm()
		if r.OpenLanes(t.Context(), new(sqldb.IdleCheck), []string{queue}) == nil {
			r.wantBehind()
		}
	})
}

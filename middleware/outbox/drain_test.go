package outbox_test

import (
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

const stopWarning = "the relay stops"

// draining runs a test on each database, and on the fake clock of synctest. A stopping relay gives its database only
// a few seconds, but that clock stands still while a statement runs.
func draining(t *testing.T, test func(k *keeping)) {
	testinbox.Each(t, func(t *testing.T, database string) {
		synctest.Test(t, func(t *testing.T) { test(newKeeping(t, database)) })
	})
}

// instance returns another process, with the same database, broker and log.
func (k *keeping) instance() *keeping {
	return &keeping{rig: &rig{TB: k.TB, db: k.db, outbox: k.writer(0)}, store: k.store, log: k.log, sent: k.sent}
}

// stopAtOnce runs a relay that is stopped before it has asked for the lease.
func (k *keeping) stopAtOnce() {
	if err := k.outbox.Relay(port.Stop{}.Context(k.Context()), k); err != nil {
		k.Error(err)
	}
}

func (k *keeping) writeTimer(id string, in time.Duration) {
	k.Helper()
	now, err := k.box.Clock(k.Context())
	testkit.Must(k, err)
	testkit.Must(k, k.outbox.In(k.db).PublishAt(now.Add(in), id, "orders", message.NewMessage(id, nil)))
}

func (k *keeping) lead() (stop func()) {
	stop = k.relay(k)
	k.eventually("the relay leads", func() bool {
		return testkit.Count(k, k.db, "SELECT count(*) FROM sekali_outbox_relay WHERE id = 1") == 1
	})
	return stop
}

func (k *keeping) wantSentSilently(n int) {
	k.Helper()
	if len(k.sent) != n || k.log.Count(stopWarning) > 0 {
		k.Errorf("%d messages were sent, want %d and no warning:\n%s", len(k.sent), n, k.log)
	}
}

func TestAStoppingRelaySendsWhatIsCommittedAndDue(t *testing.T) {
	t.Parallel()
	draining(t, func(k *keeping) {
		const events = 60 // more than the first page
		for i := range events {
			k.write(k.outbox, "orders", fmt.Sprint(i), nil)
		}
		k.writeTimer("due", -time.Hour)
		k.writeTimer("later", time.Hour)

		k.stopAtOnce()
		k.wantSentSilently(events + 1)
	})
}

func TestAStopEndsAlthoughOthersKeepPublishing(t *testing.T) {
	t.Parallel()
	draining(t, func(k *keeping) {
		k.before = func() error {
			if len(k.sent) < cap(k.sent)-1 {
				k.write(k.outbox, "orders", "", nil)
			}
			return nil
		}
		k.write(k.outbox, "orders", "", nil)

		k.stopAtOnce()
		if n := len(k.sent); n == 0 || n == cap(k.sent) || k.log.Count(stopWarning) > 0 {
			k.Errorf("%d messages were sent, want a few and no warning:\n%s", n, k.log)
		}
	})
}

func TestAStoppingRelayCountsWhatTheBrokerDoesNotTake(t *testing.T) {
	t.Parallel()
	draining(t, func(k *keeping) {
		k.before = func() error { return errFailed }
		k.write(k.outbox, "orders", "event", nil)
		k.writeTimer("due", -time.Hour)
		k.writeTimer("later", time.Hour)

		k.stopAtOnce()
		testkit.Says(k, k.log.String(), stopWarning, "messages=2")
	})
}

func TestTheLastTwoRelaysStopTogether(t *testing.T) {
	t.Parallel()
	draining(t, func(k *keeping) {
		other := k.instance()
		var stopping sync.WaitGroup
		k.before = sync.OnceValue(func() error { // this relay holds the lease, and has read its last page
			other.write(other.outbox, "orders", "second", nil)
			stopping.Go(other.stopAtOnce)
			return nil
		})
		stop := k.lead()
		k.write(k.outbox, "orders", "first", nil)

		stop()
		stopping.Wait()
		k.wantSentSilently(2)
	})
}

func TestAStoppingRelayOutwaitsTheLeaseOfADeadOne(t *testing.T) {
	t.Parallel()
	draining(t, func(k *keeping) {
		k.write(k.outbox, "orders", "event", nil)
		const leaseTime = 5 * time.Second
		k.sql("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, 'id=dead', '', ?)", leaseTime)

		var stopping sync.WaitGroup
		stopping.Go(k.stopAtOnce)
		<-time.After(leaseTime) // the database's clock is real, so the lease does not expire with this wait
		k.sql("UPDATE sekali_outbox_relay SET until = ? WHERE holder = 'id=dead'", -time.Second)

		stopping.Wait()
		k.wantSentSilently(1)
	})
}

func TestAStopLeavesTheBacklogToALiveLeader(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	draining(t, func(k *keeping) {
		publishing, fail := make(chan struct{}), make(chan struct{})
		leader := k.instance()
		leader.before = sync.OnceValue(func() error {
			close(publishing)
			<-fail
			return errFailed
		})
		leader.lead()
		k.write(k.outbox, "orders", "event", nil)

		// The lease expires by the database's real clock. So its renewal becomes due while no relay runs a statement.
		<-publishing
		const renewalIsDue = 2 * time.Second
		<-time.After(renewalIsDue)

		var stopping sync.WaitGroup
		stopping.Go(k.stopAtOnce)
		synctest.Wait() // it has read the lease
		close(fail)

		stopping.Wait()
		k.wantSentSilently(0)
	})
}

func TestAStoppingLeaderHandsOverToARelayThatStandsBy(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	draining(t, func(k *keeping) {
		k.before = func() error { return errFailed }
		stop := k.lead()
		other := k.instance()
		other.relay(other)
		k.write(k.outbox, "orders", "event", nil)

		stop()
		k.empty()
		k.wantSentSilently(1)
	})
}

func TestAStopCountsWhatARecoveryHoldsBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	draining(t, func(k *keeping) {
		k.writeTimer("a", -time.Hour)
		k.writeTimer("b", -time.Hour)
		k.write(k.writer(time.Hour), "orders", "repeated", nil)
		k.sql("UPDATE sekali_outbox SET metadata = " + recovery.AppendedMetadata(k.store.DB, wire.HeaderRepeated+"=1"))
		k.sql("INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (now(), ?, now())", recovery.Replay)
		testkit.Must(k, k.store.SetMark(k.Context(), 1, recovery.Guarded, "orders"))

		k.stopAtOnce()
		testkit.Says(k, k.log.String(), `runs again" messages=2`, `finish the recovery" messages=1`)
		if len(k.sent) > 0 {
			k.Error("the stop has sent a message that the recovery holds back")
		}
	})
}

package dlq_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

func TestOneInstanceReservesAPurge(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		schedule := inboxlink.Of(r.box).Store.(sqldb.InboxStore)
		consumers := []string{queue}
		policy := sqldb.PurgePolicy{Interval: time.Hour, Keep: time.Hour, Reservation: time.Hour}
		race := func(when string, want int64) {
			var winners atomic.Int64
			var instances sync.WaitGroup
			for range 4 {
				instances.Go(func() {
					plan, err := schedule.ReservePurges(r.Context(), consumers, policy)
					if err != nil {
						r.Error(err)
					}
					winners.Add(int64(len(plan.Mine)))
				})
			}
			instances.Wait()
			if winners.Load() != want {
				r.Errorf("%s, %d instances purge, want %d", when, winners.Load(), want)
			}
		}

		race("at the first start", 1)
		race("during the purge", 0)

		r.exec("UPDATE sekali_consumers SET purge_reserved_until = horizon") // which is in the past
		race("after a kill", 1)

		r.must(schedule.RecordPurge(r.Context(), queue, time.Now(), policy.Keep))
		r.must(schedule.ExtendPurges(r.Context(), consumers, 0))
		race("after the purge", 0)
	})
}

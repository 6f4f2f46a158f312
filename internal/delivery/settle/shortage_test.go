package settle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

type diskFullError struct{}

func (diskFullError) Error() string    { return "no space left on device" }
func (diskFullError) SQLState() string { return "53100" }

var errDiskFull = &inbox.Error{Op: "handle", Class: driver.Down, Claimed: true, Err: diskFullError{}}

// workedQueue is a queue with retry queues and a limited number of workers.
type workedQueue struct {
	*Settler

	workers chan struct{}
	keys    sync.Map // by *delivered
	runs    atomic.Int64
}

// newWorkedQueue returns a queue whose runs end with the result of run.
func newWorkedQueue(p Policy, workers int, run func(key string) error) *workedQueue {
	q := &workedQueue{Settler: newSettler(p, nil, nil), workers: make(chan struct{}, workers)}
	q.once = func(ctx context.Context, claim *inbox.Claim, m Message, handle Handler) (inbox.Outcome, error) {
		key, _ := q.keys.Load(m)
		claim.Key = fmt.Sprint(key)
		q.runs.Add(1)
		_ = handle(ctx) // it has its claim
		if err := run(claim.Key); err != nil {
			return inbox.Failed, err
		}
		return inbox.Processed, nil
	}
	return q
}

// process returns the last delivery of a message, which has committed or become a dead letter.
func (q *workedQueue) process(ctx context.Context, key string) *delivered {
	var facts wire.Facts
	for {
		d := &delivered{before: facts}
		q.keys.Store(d, key)
		q.workers <- struct{}{}
		q.one(ctx, d)
		<-q.workers

		if d.acked && d.wait == 0 {
			return d
		}
		if d.acked {
			facts = d.facts
			<-time.After(d.wait)
		}
	}
}

// With MaxAttempts 1, a message that used an attempt would be a dead letter.
func TestALackOfResourcesCostsNoAttemptAndEndsSoonAfterTheRepair(t *testing.T) {
	withDelays := func(delays ...time.Duration) Policy {
		return Policy{MaxAttempts: 1, InPlace: 5 * time.Second, Delays: delays}
	}
	unknownCommit := &inbox.Error{Op: "commit", Class: driver.Unknown, Claimed: true, Err: diskFullError{}}

	for name, c := range map[string]struct {
		policy            Policy
		workers, messages int
		err               error
		othersCommit      bool
	}{
		"many workers":      {withDelays(DefaultDelays()...), 20, 24, errDiskFull, false},
		"one worker":        {withDelays(DefaultDelays()...), 1, 24, errDiskFull, false},
		"one message":       {withDelays(DefaultDelays()...), 20, 1, errDiskFull, false},
		"unknown commit":    {withDelays(DefaultDelays()...), 20, 24, unknownCommit, false},
		"one table is full": {withDelays(DefaultDelays()...), 20, 24, errDiskFull, true},
		"only long delays":  {withDelays(time.Hour), 20, 24, errDiskFull, false},
		"only short delays": {withDelays(time.Millisecond), 1, 1, errDiskFull, false},
	} {
		for _, lasts := range []time.Duration{15 * time.Second, 5 * time.Minute} {
			t.Run(fmt.Sprint(name, " for ", lasts), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					repaired := time.Now().Add(lasts)
					q := newWorkedQueue(c.policy, c.workers, func(key string) error {
						if key == "other" || time.Now().After(repaired) {
							return nil
						}
						return c.err
					})

					var wg sync.WaitGroup
					for i := range c.messages {
						wg.Go(func() {
							if d := q.process(t.Context(), fmt.Sprint(i)); d.letter.Reason != nil {
								t.Errorf("message %d is a dead letter: %v", i, d.letter.Reason)
							}
						})
					}
					for c.othersCommit && time.Now().Before(repaired) {
						wg.Go(func() { q.process(t.Context(), "other") })
						<-time.After(time.Second)
					}
					wg.Wait()

					if late := time.Since(repaired); late > time.Minute {
						t.Errorf("done %s after the repair", late)
					}
					if runs := q.runs.Load(); runs > 1500 {
						t.Errorf("%d runs are a hot loop", runs)
					}
				})
			})
		}
	}
}

func TestAMessageIsNotBlamedWhileOthersWaitForTheResource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log shortageLog
		failAfterACommit := func() shortageEvidence {
			log.noteCommit(log.failures.Load())
			return log.noteFailure("mine")
		}
		log.noteFailure("mine")
		if got := failAfterACommit(); got != someCommitted {
			t.Errorf("before others had their turn, the evidence is %d", got)
		}

		log.noteFailure("waiting")
		log.noteFailure("mine")

		time.Sleep(shortageStep)
		if got := failAfterACommit(); got != someCommitted {
			t.Errorf("during the other's wait, the evidence is %d", got)
		}
		time.Sleep(2 * shortageStep)
		if got := failAfterACommit(); got != allCommitted {
			t.Errorf("after the other has stopped failing, the evidence is %d", got)
		}
	})
}

func TestACommitThatBeganBeforeTheShortageBlamesNoMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		repaired := time.Now().Add(time.Minute)
		q := newWorkedQueue(withAttempts(1), 2, func(key string) error {
			if key == "slow" {
				<-time.After(10 * time.Second)
			} else if time.Now().Before(repaired) {
				return errDiskFull
			}
			return nil
		})

		go q.process(t.Context(), "slow")
		synctest.Wait()
		if d := q.process(t.Context(), "next"); d.letter.Reason != nil {
			t.Error(d.letter.Reason)
		}
	})
}

func TestAMessageThatAloneExhaustsAResourceBecomesADeadLetter(t *testing.T) {
	for name, c := range map[string]struct {
		policy          Policy
		workers, giants int
		traffic         bool
		within          time.Duration
		holdsUp         time.Duration // another message
	}{
		"among others":         {delays(), 20, 1, true, 4 * time.Hour, 10 * time.Second},
		"with the only worker": {delays(), 1, 1, true, 4 * time.Hour, 15 * time.Second},
		"beside a second one":  {delays(), 1, 2, true, 9 * time.Hour, 30 * time.Second},
		"on an idle queue":     {delays(), 20, 1, false, 9 * time.Hour, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := newWorkedQueue(c.policy, c.workers, func(key string) error {
					if key == "other" {
						return nil
					}
					return errDiskFull
				})

				var letters atomic.Int64
				for i := range c.giants {
					go func() {
						if d := q.process(t.Context(), fmt.Sprint(i)); !errors.Is(d.letter.Reason, errDiskFull) {
							t.Errorf("its letter has the reason %v", d.letter.Reason)
						}
						letters.Add(1)
					}()
				}

				for began := time.Now(); letters.Load() < int64(c.giants); {
					if time.Since(began) > c.within {
						t.Fatalf("%d letters after %s", letters.Load(), c.within)
					}
					<-time.After(3 * time.Second)
					if !c.traffic {
						continue
					}

					sent := time.Now()
					q.process(t.Context(), "other")
					if waited := time.Since(sent); waited > c.holdsUp {
						t.Errorf("another message has waited for %s", waited)
					}
				}
			})
		})
	}
}

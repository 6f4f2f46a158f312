package settle

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The context of a delivery also ends when only its channel is lost. The consumer then goes on with a new channel, so
// the delivery must not take along what it had reserved.

func TestADeliveryThatLosesItsChannelDuringAPauseLetsTheNextOneProbe(t *testing.T) {
	for _, lostAfter := range []time.Duration{time.Millisecond, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			var outage error = errDown
			s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
				if outage != nil {
					return inbox.Failed, outage
				}
				return inbox.Processed, nil
			})

			channel, cancel := context.WithTimeout(t.Context(), lostAfter)
			defer cancel()
			if lost := s.one(channel, &delivered{}); !lost.settled || lost.acked {
				t.Errorf("the delivery did not return to its queue: %+v", lost)
			}

			outage = nil
			began := time.Now()
			if next := s.one(t.Context(), &delivered{}); !next.acked || time.Since(began) > 2*probeLimit {
				t.Errorf("after %s, the next delivery is %+v", time.Since(began), next)
			}
		})
	}
}

func TestADeliveryThatLosesItsChannelBesideASuspectStopsNoOther(t *testing.T) {
	// "k" is the suspect, which must run alone. One of the two messages runs, and the other one waits for it.
	for running, waiting := range map[string]string{"k": "other", "other": "k"} {
		synctest.Test(t, func(t *testing.T) {
			s, _ := counting(t, "s")
			s.redeliver(t.Context(), running, func() error {
				channel, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()

				ran := false
				lost := s.redeliver(channel, waiting, func() error {
					ran = true
					return nil
				})
				if ran || !lost.settled || lost.acked {
					t.Errorf("%q ran beside %q: %t, and is %+v", waiting, running, ran, lost)
				}
				return nil
			})

			began := time.Now()
			if alone := s.runs.enter(t.Context()) && s.runs.isolate(t.Context(), time.Hour); !alone || time.Since(began) > 0 {
				t.Errorf("after %q was lost, the next suspect waited %s, and is alone: %t", waiting, time.Since(began), alone)
			}
		})
	}
}

func TestASuspectThatPanicsLetsOthersRunAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, _ := counting(t, "s")
		suspect := s.redeliver(t.Context(), "k", func() error { panic("in the handler") })
		if !suspect.acked || suspect.facts.Attempts != 1 {
			t.Errorf("the suspect has no retry: %+v", suspect)
		}

		began := time.Now()
		if next := s.one(t.Context(), &delivered{}); !next.acked || time.Since(began) > 0 {
			t.Errorf("after %s, the next delivery is %+v", time.Since(began), next)
		}
	})
}

// The messages of a failed batch share a few places to run in. Those that get their place during a pause must give it back.
func TestTheMessagesOfAFailedBatchGoOnAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		outageEnds := time.Now().Add(time.Minute)
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			time.Sleep(time.Second) // meanwhile, the other messages wait for the place
			if time.Now().Before(outageEnds) {
				return inbox.Failed, errDown
			}
			return inbox.Processed, nil
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()

		onePlace := make(chan struct{}, 1)
		msgs := []*delivered{{}, {}, {}}
		var settling sync.WaitGroup
		for _, m := range msgs {
			d := s.Delivery(ctx, "c", inbound.From(ctx), m, func(context.Context) error { return nil })
			d.semaphore = onePlace
			settling.Go(d.Settle)
		}
		settling.Wait()

		for _, m := range msgs {
			if !m.acked || m.facts.LastError != nil {
				t.Errorf("after the outage, a message is %+v", m)
			}
		}
	})
}

package tablequeue_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// burst has enough messages that the last ones share a lookup of the queue's lanes.
var burst = strings.Fields("b1 c1 d1 e1 f1 g1 h1 i1 j1 k1")

// wantBehind checks that lane "a" has these messages behind its front row. After a lost answer, it can have copies of them.
func (r *rig) wantBehind(want ...string) {
	r.t.Helper()
	var all string
	const query = "SELECT coalesce(group_concat(uuid, ' ' ORDER BY first), '') FROM " +
		"(SELECT uuid, min(id) AS first FROM sekali_queued WHERE behind = 1 AND lane_name = 'a' GROUP BY uuid)"
	testkit.Must(r.t, r.direct.QueryRow(query).Scan(&all))

	if !slices.Equal(strings.Fields(all), want) {
		r.t.Errorf("behind the front row are %q, want %q", all, want)
	}
}

func TestNoFailureLosesAnArrivalOrLetsItPassARetry(t *testing.T) {
	t.Parallel()
	for name, others := range map[string][]string{"alone": nil, "in a burst": burst} {
		t.Run(name, func(t *testing.T) {
			eachFault(t, func(t *testing.T, r *rig) {
				r.storeRetry()
				r.fault.Arm()
				handled, stop := r.consume(nil, slices.Concat(others, []string{"a1", "a2", "a3"})...)
				defer stop()

				r.awaitAcks()
				handled.want(t, others...)
				r.wantBehind("a1", "a2", "a3")
			})
		})
	}
}

// blocksItsLane checks a write that makes lane "a" wait, for each fault. block writes for the live message a0. Its
// success must mean that the row is stored, and a stored row must stop a1 whatever block has returned.
func blocksItsLane(t *testing.T, prepare func(*rig), block func(*rig, *message.Message) error) {
	eachFault(t, func(t *testing.T, r *rig) {
		prepare(r)
		results := make(chan error, 1)
		handled, stop := r.consume(func(msg *message.Message) {
			if msg.UUID == "a0" {
				r.fault.Arm()
				results <- block(r, msg)
				r.heal()
			}
		}, slices.Concat(burst, []string{"a0", "a1"})...) // the shared lookup has found lane "a" empty
		defer stop()

		err := <-results
		r.awaitAcks()
		stored := r.count("behind = 0") == 1
		result := broker.ResultOf(err)
		if result != broker.Unknown && stored != (result == broker.Confirmed) || result == broker.Refused {
			t.Errorf("the result is %s, and stored is %t: %v", result, stored, err)
		}
		if stored {
			handled.want(t, slices.Concat(burst, []string{"a0"})...)
			r.wantBehind("a1")
		}
	})
}

func TestARetryBlocksItsLaneOrIsNotConfirmed(t *testing.T) {
	t.Parallel()
	blocksItsLane(t, func(*rig) {}, func(r *rig, msg *message.Message) error {
		return r.Delay(r.t.Context(), queue, msg, time.Hour)
	})
}

// holdLanes makes the lanes of the queue wait for their letters. Storing a letter returns id and err.
func (r *rig) holdLanes(id int64, err error) {
	testkit.Exec(r.t, r.direct, "CREATE TABLE IF NOT EXISTS sekali_dead_letters (id INTEGER)")
	store := func(context.Context, *message.Message) (int64, error) { return id, err }
	testkit.Must(r.t, r.Hold(r.t.Context(), queue, tablequeue.Holds{DeadLetterQueue: queue + ".dlq", Store: store}))
}

// deadLetter publishes the dead letter of a message in lane "a".
func (r *rig) deadLetter(msg *message.Message) error {
	dead := msg.Copy()
	dead.Metadata.Set(wire.HeaderReason, "permanent")
	broker.SetDelivery(dead, broker.Delivery{Queue: queue, Lane: "a"})

	return r.ToQueues().PublishEach(r.t.Context(), queue+".dlq", dead)[0]
}

func TestADeadLetterHoldsItsLaneOrIsNotConfirmed(t *testing.T) {
	t.Parallel()
	blocksItsLane(t, func(r *rig) { r.holdLanes(1, nil) }, (*rig).deadLetter)
}

func TestALetterThatIsNotStoredHoldsNoLane(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		for _, stored := range []error{nil, broker.NotSent.Errorf("down"), broker.Refused.Errorf("too large"), faultdb.ErrLost} {
			r.holdLanes(0, stored) // without an error, a claim has shown that no letter is needed
			if err := r.deadLetter(message.NewMessage("a0", nil)); broker.ResultOf(err) != broker.ResultOf(stored) {
				t.Errorf("the store returns %v, and the publisher %v", stored, err)
			}
			if r.count("true") > 0 {
				t.Fatalf("the store returns %v, and the lane waits", stored)
			}
		}
	})
}

func TestAShutdownDuringAnOutageAcksNoArrival(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.storeRetry()
		r.pool.Fail("INSERT", faultdb.ErrLost)
		handled, stop := r.consume(nil, "a1", "a2")

		testkit.Until(t, "Ready reports the failure", func() bool { return r.Ready() != nil })
		stop()
		handled.want(t)
		r.transport.acked.want(t)
	})
}

// Otherwise the messages would be in the table, and the broker would deliver them again.
func TestAShutdownLetsTheWriteOfArrivalsFinish(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.storeRetry()
		inserting := make(chan struct{}, 1)
		r.pool.Set(faultdb.Faults{
			Statement: func(ctx context.Context, text string) error {
				if strings.Contains(text, "INSERT") {
					inserting <- struct{}{}
					backoff.Sleep(ctx, time.Second)
				}
				return ctx.Err()
			},
		})
		_, stop := r.consume(nil, "a1")

		<-inserting
		stop()
		r.wantBehind("a1")
		r.transport.acked.want(t, "a1")
	})
}

func TestAnArrivalWaitsWhileItsKeyCannotBeDecoded(t *testing.T) {
	t.Parallel()
	for _, undecoded := range []string{"a1", "a2"} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t)
			var available atomic.Bool
			key := inbox.KeyFunc("decoded", func(m inbox.Message) (string, error) {
				if m.MessageID() == undecoded && !available.Load() {
					return "", txn.ErrCodecUnavailable
				}
				return m.MessageID(), nil
			})
			testkit.Must(t, r.Prepare(t.Context(), queue, tablequeue.Consumer{Key: key}))
			r.storeRetry()
			handled, stop := r.consume(nil, "b1", "a1", "a2", "a3")
			defer stop()

			testkit.Until(t, "Ready reports the failure", func() bool { return r.Ready() != nil })
			available.Store(true)
			r.awaitAcks()
			handled.want(t, "b1")
			r.wantBehind("a1", "a2", "a3")
		})
	}
}

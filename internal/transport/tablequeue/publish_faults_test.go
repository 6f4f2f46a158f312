package tablequeue_test

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// redrives returns n redrives of one key. Their UUIDs are their indexes.
func redrives(n int) (msgs []*message.Message) {
	for i := range n {
		msg := message.NewMessage(strconv.Itoa(i), nil)
		msg.Metadata.Set(wire.HeaderGroup, "a")
		msg.Metadata.Set(wire.HeaderRedrive, strconv.Itoa(i+1))
		msgs = append(msgs, msg)
	}

	return msgs
}

func TestAfterAFailureNoRedrivePassesAnEarlierOne(t *testing.T) {
	t.Parallel()
	const total = 101 // one more than a transaction takes
	eachFault(t, func(t *testing.T, r *rig) {
		r.fault.Arm()
		errs := r.ToQueues().PublishEach(t.Context(), queue, redrives(total)...)
		if len(errs) != total {
			t.Fatalf("there are %d results", len(errs))
		}

		stored := r.count("true")
		if r.count("CAST(uuid AS INTEGER) < "+strconv.Itoa(stored)) != stored {
			t.Fatalf("the %d stored messages are not the first ones", stored)
		}
		for i, err := range errs {
			result := broker.ResultOf(err)
			if result != broker.Unknown && (i < stored) != (result == broker.Confirmed) || result == broker.Refused {
				t.Fatalf("%d messages are stored, and message %d is %s: %v", stored, i, result, err)
			}
		}
		if last := errs[total-1]; errs[0] != nil && broker.ResultOf(last) != broker.NotSent {
			t.Errorf("the first transaction has failed, and the last message is %s", broker.ResultOf(last))
		}
	})
}

func TestOnlyTheMessageThatTheTableRejectsIsRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		testkit.Exec(t, r.direct,
			"CREATE TRIGGER rejects BEFORE INSERT ON sekali_queued WHEN new.uuid = '1' BEGIN SELECT RAISE(ABORT, 'no'); END")

		errs := r.ToQueues().PublishEach(t.Context(), queue, redrives(3)...)
		if errs[0] != nil || broker.ResultOf(errs[1]) != broker.Refused || errs[2] != nil {
			t.Errorf("the results are %v", errs)
		}
		if n := r.count("true"); n != 2 {
			t.Errorf("%d messages are stored, want 2", n)
		}
	})
}

func TestAClosedBrokerSendsNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.holdLanes(1, nil)
		testkit.Must(t, r.Close())

		msg := message.NewMessage("a0", nil)
		for name, err := range map[string]error{
			"a publish":     r.ToQueues().PublishEach(t.Context(), queue, msg)[0],
			"a retry":       r.Delay(t.Context(), queue, msg, time.Hour),
			"a dead letter": r.deadLetter(msg),
		} {
			if broker.ResultOf(err) != broker.NotSent {
				t.Errorf("%s is %s: %v", name, broker.ResultOf(err), err)
			}
		}
		if n := r.count("true"); n > 0 {
			t.Errorf("%d rows are stored", n)
		}
	})
}

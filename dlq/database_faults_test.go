package dlq_test

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	port "github.com/sekali-mq/sekali/middleware/broker"
)

// eachFault runs a test for each kind of fault at each request, and also without a fault. Each run begins without letters.
func eachFault(t *testing.T, test func(*rig, *faultdb.Fault)) {
	synctest.Test(t, func(t *testing.T) {
		r, db := newFaultyRig(t)
		db.EachFault(t, func(f *faultdb.Fault) {
			testkit.Exec(t, r.db, "DELETE FROM sekali_dead_letters", "DELETE FROM sekali_runs", "DELETE FROM sekali_run_leases")
			test(r, f)
		})
	})
}

func TestAfterAnyDatabaseFailureARedriveNeitherLosesNorDoublesALetter(t *testing.T) {
	t.Parallel()
	processed := false
	eachFault(t, func(r *rig, fault *faultdb.Fault) {
		r.must(r.collect(r.died("a", "waiting")))
		r.must(r.collect(r.died("b", "processed")))
		r.must(r.collect(r.died("", "keyless")))
		if !processed {
			r.process("b", "processed")
			testkit.Exec(r, r.db, "UPDATE sekali_consumers SET key_rule = 'func:order'") // a redrive gives no key
			processed = true
		}
		c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Rate: -1, AcceptUnknown: true, Note: note}

		err := fault.During(func() error {
			_, err := r.letters.Redrive(r.Context(), r.pub, c)
			return err
		})
		if err != nil {
			testkit.Exec(r, r.db, "DELETE FROM sekali_run_leases")
			r.redrive(c)
		}

		sent := map[string]int{}
		for _, msg := range r.pub.take() {
			sent[string(msg.Payload)]++
		}
		if sent["waiting"] == 0 || sent["processed"] > 0 || sent["keyless"] > 1 {
			r.Errorf("the letters were sent so often: %v; the error was %v", sent, err)
		}

		states := r.states()
		keylessInDoubt := err != nil && states[dlq.Sending] == 1 // it waits for an operator
		keylessSent := sent["keyless"] == 1 && states[dlq.Sent] == 2
		if states[dlq.Resolved] != 1 || !keylessInDoubt && !keylessSent {
			r.Errorf("the states are %v after %v were sent; the error was %v", states, sent, err)
		}
	})
}

func TestAfterAnyDatabaseFailureTheCollectorAcksOnlyAStoredLetter(t *testing.T) {
	t.Parallel()
	eachFault(t, func(r *rig, fault *faultdb.Fault) {
		aside := &publisher{}
		collect := r.letters.Collector(dlq.CollectorConfig{Unstorable: aside})
		msg := r.died("k", "body")
		stopped, stop := context.WithCancel(msg.Context())
		stop() // the collector does not wait for the end of an outage
		msg.SetContext(stopped)

		err := fault.During(func() error { return collect(msg) })
		if err != nil {
			r.must(collect(msg))
		}
		if n, others := r.count(dlq.Filter{}), len(aside.take()); n != 1 || others > 0 {
			r.Errorf("%d letters are stored and %d put aside, want 1 and 0; the error was %v", n, others, err)
		}
	})
}

// Without an ID and an error, the consumer would let the lane go on. After Refused, it would give the letter up.
func TestAfterAnyDatabaseFailureALetterForAHoldHasItsIDOrIsNotSent(t *testing.T) {
	t.Parallel()
	eachFault(t, func(r *rig, fault *faultdb.Fault) {
		store := letter.HoldsOf(r.letters).Store
		msg := r.died("k", "body")

		var id int64
		err := fault.During(func() (err error) {
			id, err = store(r.Context(), msg)
			return err
		})
		if port.ResultOf(err) == port.NotSent {
			id, err = store(r.Context(), msg)
		}
		if stored := r.list(dlq.Filter{}, dlq.NewestFirst); err != nil || len(stored) != 1 || stored[0].ID != id {
			r.Errorf("the ID is %d, and %d letters are stored: %v", id, len(stored), err)
		}
	})
}

package dlq_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// sendsNothingAsNew requires that a redrive as new leaves or resolves a letter.
func (r *rig) sendsNothingAsNew(l *dlq.Letter, want dlq.State) {
	r.Helper()
	r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, AsNew: true, Note: note, Rate: -1})
	if sent := r.pub.take(); len(sent) > 0 {
		r.Fatalf("letter %d was sent: %v", l.ID, sent[0].Metadata)
	}
	r.want(l.ID, want)
}

func TestAResentConflictIsProcessedOnce(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		for _, key := range []string{"k", strings.Repeat("long", 100)} {
			r.process(key, "lamp")
			first := r.store(r.died(key, "desk"))
			given := r.asNew(first)
			names := fmt.Sprintf("copy of letter %d", first.ID)

			resent := r.store(r.died(key, "desk"))
			r.verdict(resent.ID, dlq.Conflict, names)
			r.sendsNothingAsNew(resent, dlq.Waiting)

			r.process(given, "desk")
			r.verdict(resent.ID, dlq.Processed, names)
			r.sendsNothingAsNew(resent, dlq.Resolved)

			chair := r.store(r.died(key, "chair"))
			r.verdict(chair.ID, dlq.Conflict, "other content")
			r.asNew(chair)
		}
	})
}

func TestAResentConflictWaitsForATwinThatCameBack(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.process("k", "lamp")
		first := r.store(r.died("k", "desk"))
		r.redrive(allAsNew())
		sent := r.pub.take()[0]
		r.store(r.again(sent, r.givenKey(sent)))

		resent := r.store(r.died("k", "desk"))
		_, err := r.letters.Discard(r.Context(), dlq.Filter{IDs: []int64{first.ID}}, note)
		r.must(err)
		r.sendsNothingAsNew(resent, dlq.Waiting)
		_, err = r.letters.Reopen(r.Context(), dlq.Filter{IDs: []int64{first.ID}}, note)
		r.must(err)

		if run := r.redrive(allAsNew()); run.Sent != 1 || run.Stayed[dlq.Conflict] != 1 {
			r.Errorf("want only letter %d to be sent, got %+v", first.ID, run.Counts)
		}

		r.process(r.givenKey(r.pub.take()[0]), "desk")
		r.sendsNothingAsNew(resent, dlq.Resolved)
	})
}

// As after a restore of the inbox's database, when the letters are in another one.
func TestAClosedTwinWithoutAClaimProvesNothing(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.process("k", "lamp")
		given := r.asNew(r.store(r.died("k", "desk")))
		testkit.Exec(r, r.db, "UPDATE sekali_dead_letters SET state = 'resolved'")

		resent := r.store(r.died("k", "desk"))
		r.verdict(resent.ID, dlq.Conflict, "other content")
		if again := r.asNew(resent); again != given {
			r.Errorf("the copy gets %q, so its events get other IDs than under %q", again, given)
		}
	})
}

func TestTwinsAreFoundAmongManyKeys(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachDriver(t, func(r *rig) {
		const keys = 120 // more than one search takes
		conflicts := func() {
			for i := range keys {
				r.store(r.died(fmt.Sprint(i), fmt.Sprint("desk ", i)))
			}
		}
		for i := range keys {
			r.process(fmt.Sprint(i), "lamp")
		}

		conflicts()
		r.redrive(allAsNew())
		for _, sent := range r.pub.take() {
			r.process(r.givenKey(sent), string(sent.Payload))
		}

		conflicts()
		if run := r.redrive(allAsNew()); run.Sent != 0 || run.Resolved != keys {
			r.Errorf("%+v", run.Counts)
		}
	})
}

package dlq_test

import (
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
)

func TestARedriveWithAnUnknownCommitIsResumedWithoutLoss(t *testing.T) {
	t.Parallel()
	const mark, result = "UPDATE sekali_dead_letters SET state", "redrives = redrives + 1"
	for name, test := range map[string]struct {
		statement     string
		committed     bool
		before, after int // letters sent, before and after the resume
	}{
		"mark rolled back":   {mark, false, 0, 1},
		"mark committed":     {mark, true, 0, 1},
		"result rolled back": {result, false, 1, 1},
		"result committed":   {result, true, 1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, db := newFaultyRig(t)
			id := r.store(r.died("k", "body")).ID

			db.LoseCommit(test.statement, test.committed)
			run, err := r.letters.Redrive(t.Context(), r.pub, dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Rate: -1})
			if n := len(r.pub.take()); !errors.Is(err, faultdb.ErrLost) || run.State == dlq.Done || n != test.before {
				t.Fatalf("the run is %s and has sent %d, want %d: %v", run.State, n, test.before, err)
			}

			_, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{})
			if n := len(r.pub.take()); err != nil || n != test.after {
				t.Errorf("the resumed run has sent %d, want %d: %v", n, test.after, err)
			}
			r.want(id, dlq.Sent)
		})
	}
}

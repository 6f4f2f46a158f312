package dlq_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

func TestAPausedRunEndsWithItsLastLetter(t *testing.T) {
	t.Parallel()
	for name, take := range map[string]func(r *rig, l *dlq.Letter){
		"redrive": func(r *rig, l *dlq.Letter) {
			r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, Rate: -1})
		},
		"discard": func(r *rig, l *dlq.Letter) {
			_, err := r.letters.Discard(r.Context(), dlq.Filter{IDs: []int64{l.ID}}, note)
			r.must(err)
		},
		"erase": func(r *rig, l *dlq.Letter) {
			_, err := private.Of(r.letters).Erase(r.Context(), l.Key, note)
			r.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each(t, func(r *rig) {
				ids := r.fill(2)
				paused := r.pauseAfterOne()
				r.store(r.again(r.pub.take()[0], "key-0"))
				r.store(r.died("later", "x")) // it is no letter of the run

				// One letter came back, and the run has not looked at the other.
				for _, id := range ids {
					if run, err := r.letters.Run(r.Context(), paused.ID); err != nil || run.State != dlq.Paused {
						r.Fatalf("while letter %d waits, the run is %s: %v", id, run.State, err)
					}
					take(r, r.get(id))
				}

				if run, err := r.letters.Run(r.Context(), paused.ID); err != nil || run.State != dlq.Done {
					r.Errorf("without letters, the run is %s: %v", run.State, err)
				}
				if run, err := r.letters.Resume(r.Context(), r.pub, paused.ID, dlq.ResumeConfig{}); err != nil || run.State != dlq.Done {
					r.Errorf("after Resume, the run is %s: %v", run.State, err)
				}
			})
		})
	}
}

// pauseAfterOne interrupts a run of all letters when it has sent the first.
func (r *rig) pauseAfterOne() dlq.Run {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()

	c := all()
	c.Batch = 1
	c.Progress = func(run dlq.Run) {
		if run.Sent > 0 {
			cancel()
		}
	}
	run, _ := r.letters.Redrive(ctx, r.pub, c) // the caller checks its state

	return run
}

package dlq_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// selects returns a Selection, when the database's clock has passed its time. SQLite counts milliseconds.
func (r *rig) selects(f dlq.Filter) dlq.Selection {
	r.Helper()
	s, err := private.Of(r.letters).Select(r.Context(), f)
	r.must(err)
	testkit.Until(r, "the clock has moved", func() bool { return r.clock().After(s.Filter.AsOf) })

	return s
}

func (r *rig) idsOf(f dlq.Filter) (ids []int64) {
	for _, l := range r.list(f, dlq.OldestFirst) {
		ids = append(ids, l.ID)
	}

	return ids
}

func TestASelectionKeepsExactlyTheShownLettersThatNobodyHasChanged(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		random := rand.New(rand.NewPCG(119, 1))
		var ids []int64
		dies := func() { ids = append(ids, r.store(r.died(fmt.Sprint("k", len(ids)), "x")).ID) }
		for range 6 {
			dies()
		}
		edit := func(ctx context.Context, f dlq.Filter, n dlq.Note) (int64, error) {
			return r.letters.Edit(ctx, f, dlq.Edit{Headers: map[string]string{"n": fmt.Sprint(random.Int())}}, n)
		}
		changes := []func(context.Context, dlq.Filter, dlq.Note) (int64, error){
			r.letters.Park, r.letters.Discard, r.letters.Reopen, r.letters.Reopen, edit,
		}

		for round := range 20 {
			f := dlq.Filter{States: []dlq.State{dlq.Waiting}, Limit: random.IntN(4)}
			if random.IntN(2) == 0 {
				f.Verdicts = []dlq.Verdict{dlq.New}
			}
			shown := r.idsOf(f)
			before := r.selects(f)

			want := slices.Clone(shown)
			for range random.IntN(4) {
				id := ids[random.IntN(len(ids))]
				n, err := changes[random.IntN(len(changes))](r.Context(), dlq.Filter{IDs: []int64{id}}, note)
				r.must(err)
				want = slices.DeleteFunc(want, func(other int64) bool { return n > 0 && other == id })
			}
			dies()

			if got := r.idsOf(before.Filter); !slices.Equal(got, want) || before.Count != int64(len(shown)) {
				r.Fatalf("round %d: %v were shown as %d, and %v are taken, want %v", round, shown, before.Count, got, want)
			}
			if after := r.selects(before.Filter); (after.Version == before.Version) != (len(want) == len(shown)) {
				r.Fatalf("round %d: %v of %v are left, with the versions %s and %s", round, want, shown, before.Version, after.Version)
			}
		}
	})
}

func TestAnOverrideAppliesOnlyToThePlannedVerdict(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.process("conflict", "first")
		conflict := r.store(r.died("conflict", "second"))
		overtaken := r.store(r.died("new", "x"))
		c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, AsNew: true, Note: note, Rate: -1}
		plan, err := r.letters.Plan(r.Context(), c)
		r.must(err)

		r.process("new", "x") // a resend, while the operator reads the plan
		c.Overridden = plan.Overridden
		r.redrive(c)

		r.want(conflict.ID, dlq.Sent)
		r.want(overtaken.ID, dlq.Resolved)
	})
}

func TestARepeatedActionResumesItsRunOnlyIfItsProcessHasDied(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("k", "x"))
		form := dlq.Note{ID: "form", Who: "ada", Why: "fixed"}
		var id string
		var process sync.WaitGroup
		process.Go(func() {
			c := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Note: form, Progress: func(run dlq.Run) {
				id = run.ID
				runtime.Goexit()
			}}
			_, _ = r.letters.Redrive(r.Context(), r.pub, c)
		})
		process.Wait()

		repeat := dlq.ResumeConfig{Note: form}
		if _, err := r.letters.Resume(r.Context(), r.pub, id, repeat); !errors.Is(err, sqldb.ErrRepeated) {
			r.Fatalf("the repeat of a run that has paused: %v", err)
		}
		r.want(l.ID, dlq.Waiting)

		testkit.Exec(r, r.db, "UPDATE sekali_runs SET state = 'running'") // as a killed process leaves it
		_, err := r.letters.Resume(r.Context(), r.pub, id, repeat)
		r.must(err)
		r.want(l.ID, dlq.Sent)
		actions, err := private.Of(r.letters).ActionsOf(r.Context(), form.ID)
		if err != nil || len(actions) != 1 || !strings.Contains(actions[0].Detail, id) {
			r.Errorf("the audit log has %+v, %v", actions, err)
		}
	})
}

package dlq_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheAuditLogSaysInWordsWhichGroupAnActionTook(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.get(r.store(r.died("k", "x")).ID)
		group := dlq.Filter{Kind: l.Kind}
		_, err := r.letters.Park(r.Context(), group, note)
		r.must(err)
		_, err = r.letters.Reopen(r.Context(), group, note)
		r.must(err)
		r.redrive(dlq.RedriveConfig{Filter: group, Note: note})

		actions, err := private.Of(r.letters).Actions(r.Context(), 3)
		r.must(err)
		if len(actions) != 3 {
			r.Fatalf("the audit log has %+v", actions)
		}
		for _, a := range actions {
			testkit.Says(r, a.Detail, `the letters of queue "orders"`, l.Shape)
		}
	})
}

func TestTheAuditLogNamesLettersUntilTheyAreErased(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		newest := func() string {
			actions, err := private.Of(r.letters).Actions(r.Context(), 1)
			r.must(err)
			return actions[0].Action + ": " + actions[0].Detail
		}
		paid := dlq.Filter{IDs: []int64{r.store(r.died("paid-7", "x", map[string]any{wire.HeaderLane: "order-1234"})).ID}}
		done := dlq.Filter{IDs: []int64{r.store(r.died("packed-8", "x")).ID}}

		_, err := r.letters.Park(r.Context(), paid, note)
		r.must(err)
		testkit.Says(r, newest(), "parked: 1 letter: ", `"paid-7" of lane "order-1234"`)

		_, err = r.letters.Reopen(r.Context(), paid, note)
		r.must(err)
		r.redrive(dlq.RedriveConfig{Filter: paid, Note: note})
		testkit.Says(r, newest(), "redrive: 1 letter sent: ", `"paid-7"`)

		r.process("packed-8", "x")
		r.redrive(dlq.RedriveConfig{Filter: done, Note: note})
		testkit.Says(r, newest(), "resolve: 1 letter resolved: ", `"packed-8"`)

		_, err = private.Of(r.letters).Erase(r.Context(), "paid-7", note)
		r.must(err)
		actions, err := private.Of(r.letters).Actions(r.Context(), 0)
		r.must(err)
		if log := fmt.Sprint(actions); strings.Contains(log, "paid-7") || strings.Contains(log, "order-1234") {
			r.Errorf("the audit log still names the erased letter: %s", log)
		}
	})
}

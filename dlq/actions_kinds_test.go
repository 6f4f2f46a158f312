package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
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

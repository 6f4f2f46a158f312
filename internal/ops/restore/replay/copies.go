package replay

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// SendCopies sends the messages again that share a key, but not their content, so that the consumer finds their
// conflicts. It does so only once after a restore, or it would bring back what an operator has discarded since.
func (r *Plan) SendCopies(ctx context.Context) error {
	sentBefore := !r.config.Intact && r.Actions[audit.ActionReplayCopies].After(r.Site.Restore.At)
	if sentBefore || r.Subscription == nil || r.NotCompared != nil || r.Registration.Mode == inbox.Observe {
		return nil
	}

	err := r.WalkCopies(ctx, r.config.Intact, func(page []*reconcile.Kept) error {
		page = slices.DeleteFunc(page, func(m *reconcile.Kept) bool { return !r.isHarmlessCopy(m) })
		if len(page) == 0 {
			return nil
		}
		return r.SendUnchecked(ctx, page)
	})
	if err != nil || r.replayed == 0 {
		return err
	}

	return r.record(ctx, audit.ActionReplayCopies, advice.Plural(r.replayed, "message"))
}

// isHarmlessCopy reports whether a copy can double nothing. A claim stops it. If its key has only a dead letter, it runs.
func (r *Plan) isHarmlessCopy(m *reconcile.Kept) bool {
	return m.State == reconcile.Processed || m.State == reconcile.Dead && r.IsSafe(m)
}

package replay

import (
	"bytes"
	"context"
	"hash/maphash"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// SendCopies does so once after a restore, or it would bring back what an operator has discarded since.
func (r *Plan) SendCopies(ctx context.Context) error {
	repeated := !r.config.Intact && r.Actions[audit.ActionReplayCopies].After(r.Site.Restore.At)
	if repeated || r.Subscription == nil || r.NotCompared != nil || r.Registration.Mode == inbox.Observe {
		return nil
	}

	contested, err := r.contestedKeys(ctx)
	if err != nil || len(contested) == 0 {
		return err
	}
	look := &reconcile.Lookup{Comparison: r.Comparison}
	if err := look.ReadLetters(ctx); err != nil {
		return err
	}

	err = r.Walk(ctx, r.Start(), true, func(page []*reconcile.Kept) error {
		page = slices.DeleteFunc(page, func(m *reconcile.Kept) bool { return !contested[m.Key] || !r.mayBeLost(m, look) })
		if len(page) == 0 {
			return nil
		}
		_, err := r.Publish(ctx, page, new(Pace))
		return err
	})
	if err != nil || r.Replayed == 0 {
		return err
	}

	return r.record(ctx, audit.ActionReplayCopies, advice.Plural(r.Replayed, "message"))
}

// contestedKeys returns those of which it finds two contents.
func (r *Plan) contestedKeys(ctx context.Context) (map[string]bool, error) {
	contested, bodies := make(map[string]bool), make(map[uint64]uint64)
	err := r.Walk(ctx, r.Start(), true, func(page []*reconcile.Kept) error {
		for _, m := range page {
			key, body := maphash.String(r.Seed, m.Key), maphash.Bytes(r.Seed, m.Message.Payload)
			first, seen := bodies[key]
			if !seen {
				bodies[key] = body
			}

			// The message that made the claim may have expired, or be of another producer.
			late := !seen && m.State == reconcile.Processed && m.Claimed.Before(m.FirstTime().Add(-reconcile.MaxSkew))
			if m.Key != "" && (seen && first != body || late && !bytes.Equal(m.Prints.Fingerprint, inbox.Fingerprint(m.Message.Payload))) {
				contested[m.Key] = true
			}
		}
		return nil
	})

	return contested, err
}

// mayBeLost reports that nothing shows the arrival of this copy, and that sending it again doubles nothing.
func (r *Plan) mayBeLost(m *reconcile.Kept, look *reconcile.Lookup) bool {
	restored := r.Site.Restore.At
	letter := time.UnixMicro(look.Letters[look.LetterHash('k', m.Key)].Changed)
	arrived := !letter.Before(m.LocalAt)
	if !r.config.Intact { // a letter of the replay stands for one copy only
		arrived = arrived && letter.Before(restored) || m.FirstTime().After(restored)
	}

	return !arrived && !m.Rekeyed && (m.State == reconcile.Processed || m.State == reconcile.Dead && r.RiskOf(m) == Safe)
}

package procedure

import (
	"cmp"
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
)

// copies sends the messages again that share a key, but not their content. A replay takes one claim or letter for all of
// them, although the others were lost conflicts, or corrections. Only the consumer knows its fingerprint, so it decides.
func (r *recoverer) copies(ctx context.Context) error {
	selections := []reconcile.Selection{{}}
	if !r.LostBroker {
		selections = nil
		for _, d := range r.sites {
			if len(d.topics) > 0 {
				selections = append(selections, r.lostBy(d))
			}
		}
	}

	for _, sel := range selections {
		none := func(*replay.Plan, *reconcile.Kept) bool { return false }
		plan, err := replay.Run(ctx, r.System, sel, replay.Config{Note: r.Note, DryRun: true, Force: r.Force, Intact: r.LostBroker, Only: none})
		if err = cmp.Or(err, plan.Unread()); err != nil {
			return err
		}

		for _, one := range plan.Plans {
			if err := one.SendCopies(ctx); err != nil {
				return one.Site.Unreachable(system.PartDatabase, err)
			}
			if one.Replayed > 0 {
				r.reportf(Warning, "%s got %s again, because several contents have one key. Each conflict becomes a "+
					"dead letter: decide it as you did before, if you did. See: %s",
					one.Consumer, advice.Plural(one.Replayed, "message"), advice.DLQList.Flag("--verdict", "conflict"))
			}
		}
	}

	return nil
}

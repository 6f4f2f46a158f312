package procedure

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// sendCopies is the step copies. Kept messages may share a key, but not their content. The replay takes one claim or dead
// letter for all of them, although the others were conflicts or corrections, which the disaster has lost. Only the
// consumer knows its fingerprint, so this step sends them again, and the consumer decides. It does not wait for that.
//
// Plan.SendCopies chooses the messages, and records when a consumer has got all. After an error before that record, the
// next run sends that consumer's copies again, which doubles no effect.
func sendCopies(ctx context.Context, s step, in incident) error {
	// The dry run plans no message. It only opens the consumers, and fails if a part of the system is unreachable.
	config := replay.Config{
		Note:   in.config.Note,
		DryRun: true,
		Force:  in.config.Force,
		Intact: in.config.LostBroker,
		Only:   func(*replay.Plan, *reconcile.Kept) bool { return false },
	}

	for _, sel := range mayLackCopies(in) {
		result, err := runReplay(ctx, in, sel, config)
		if err != nil {
			return err
		}

		for _, plan := range result.Plans {
			if err := plan.SendCopies(ctx); err != nil {
				return plan.Site.Unreachable(system.PartDatabase, err)
			}
			if plan.Replayed() > 0 {
				s.printf(Warning, "%s got %s again, because several contents have one key. Each conflict becomes a "+
					"dead letter: decide it as you did before, if you did. See: %s",
					plan.Consumer, advice.Plural(plan.Replayed(), "message"), advice.DLQList.Flag("--verdict", "conflict"))
			}
		}
	}

	return nil
}

// mayLackCopies selects all consumers after the loss of a broker, and otherwise the restored ones.
func mayLackCopies(in incident) []reconcile.Selection {
	if in.config.LostBroker {
		return []reconcile.Selection{{}}
	}

	var all []reconcile.Selection
	for _, d := range in.restored.withConsumers() {
		all = append(all, in.config.lostBy(d))
	}

	return all
}

package procedure

import (
	"cmp"
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// advanceCounters is the step counters. It raises each restored producer's counters past the numbers that its ordered
// consumers have, so that no number is used twice. raisedByDrain only adds to the printed figure.
//
// It then prepares each database for repeated work, and moves it from the phase hold to the phase replay. That write
// comes last, so after an error the next run does the whole step again for that database.
func advanceCounters(ctx context.Context, s step, in incident, startedEarly databases, raisedByDrain map[string]int64) error {
	held := in.restored.inPhase(recovery.Hold)
	if len(held) == 0 {
		return nil
	}

	for _, d := range held {
		advanced, err := raiseCounters(ctx, in, d)
		if err != nil {
			return err
		}
		for _, unmapped := range advanced.Unmapped {
			s.printf(Warning, "Left out: %s", unmapped.Advice())
		}
		s.printf(Result, "%s: %s advanced.", d.Name, advice.Plural(raisedByDrain[d.Name]+advanced.Raised, "counter"))
	}

	newer, err := findNewerBackups(ctx, in, startedEarly)
	if err != nil {
		return err
	}
	for _, d := range held {
		// The backup's unsent events may have been sent in the lost period, so the work that they cause is repeated work.
		if err := d.store.DateUnsent(ctx, d.restore, in.restored.firstRestore()); err != nil {
			return d.failed(err)
		}
		if err := guardTopics(ctx, in, d, newer); err != nil {
			return err
		}
		if err := markStoredRecords(ctx, d, in.restored.firstRestore()); err != nil {
			return err
		}
		if err := d.enter(ctx, recovery.Replay, "recover-replay", in.config.Note); err != nil {
			return err
		}
	}

	return nil
}

// raiseCounters fails if a consumer's tables cannot be read, because that consumer may have higher numbers.
func raiseCounters(ctx context.Context, in incident, d *database) (groups.Advanced, error) {
	const dryRun = false
	advanced, err := groups.AdvanceCounters(ctx, in.system, d.Name, dryRun, in.config.Note)

	return advanced, cmp.Or(err, firstUnknown(advanced.Unknown))
}

// guardTopics marks the topics in which the database's relay must withhold repeated events, for the step compare.
func guardTopics(ctx context.Context, in incident, d *database, newer newerBackups) error {
	if !d.hasConsumers() {
		return nil
	}
	scope, err := in.readSystem(ctx)
	if err != nil {
		return err
	}

	topics := append(topicsToGuard(in.config, scope.Comparisons), newer.topics()...)

	return d.failed(d.store.SetMark(ctx, d.restore.ID, recovery.Guarded, topics...))
}

// topicsToGuard returns the topics of the intact consumers, which may have the first version of a repeated event. It
// leaves out a consumer that cannot be compared.
func topicsToGuard(config Config, consumers []*reconcile.Comparison) []string {
	var topics []string
	for _, c := range consumers {
		if c.NotCompared == nil && !config.isRestored(c.Database) {
			topics = append(topics, c.Topics...)
		}
	}

	return topics
}

package procedure

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
)

// checkMoves is the step moves. A restored consumer may have moved to another queue since the backup, and lack messages
// that went to its former queue. These are older than the rest, so they must run before the replay.
//
// The step sends nothing, because a former topic may have gone on for other consumers. It prints a problem with the
// command that sends the messages, and stops the recovery with ErrUnfinished. The services stay on hold.
func checkMoves(ctx context.Context, s step, in incident) error {
	if len(in.restored.replaying()) == 0 {
		return nil
	}

	// The version that has just started may read other topics than the backup's. The later steps need those, too.
	for _, d := range in.restored {
		if err := d.readTopics(ctx); err != nil {
			return d.failed(err)
		}
	}

	lacking, err := reportMoves(ctx, s, in)
	if err != nil || !lacking {
		return err
	}

	return fmt.Errorf("%w: replay what went to the former queues first", ErrUnfinished)
}

// reportMoves prints a problem for each former topic of which a consumer lacks messages, and reports whether there was one.
func reportMoves(ctx context.Context, s step, in incident) (lacking bool, err error) {
	if in.config.LostBroker || in.config.skips(stepMoves) {
		return false, nil
	}
	scope, err := in.readSystem(ctx)
	if err != nil {
		return false, err
	}
	moved := filter(in.restoredIn(scope), func(c *reconcile.Comparison) bool { return len(c.FormerQueues) > 0 })
	if len(moved) == 0 {
		return false, nil
	}
	topics, err := scope.TopicsUntil(ctx, in.restored.lastRestore())
	if err != nil {
		return false, err
	}

	for _, m := range findMoves(moved, topics) {
		plan, err := planMove(ctx, in, m)
		if err != nil {
			return false, err
		}
		if plan.Planned == 0 {
			continue
		}

		lacking = true
		s.printf(Problem, "%s has moved to another queue, and lacks %s of %s. Send them, with an earlier --until if it had "+
			"stopped reading them before: %s If the rest is not meant for it: %s",
			plan.Consumer, advice.Plural(plan.Planned, "message"), m.topic,
			commandForMove(in.config, plan.Comparison), in.command("--skip", stepMoves))
	}

	return lacking, nil
}

// move is a topic that only a former queue of a consumer has read.
type move struct {
	consumer *reconcile.Comparison
	topic    reconcile.KeptTopic
}

// findMoves returns the moves in the order in which the operator must replay them: the oldest topic first.
func findMoves(consumers []*reconcile.Comparison, topics []reconcile.KeptTopic) []move {
	byAge := func(a, b reconcile.KeptTopic) int { return a.Oldest.Compare(b.Oldest) }

	var moves []move
	for _, topic := range slices.SortedStableFunc(slices.Values(topics), byAge) {
		for _, c := range consumers {
			if c.MovedFrom(topic.SentTopic) {
				moves = append(moves, move{consumer: c, topic: topic})
			}
		}
	}

	return moves
}

// planMove makes a dry run of the replay of a former topic. Its refusal is an error.
func planMove(ctx context.Context, in incident, m move) (*replay.Plan, error) {
	sel := reconcile.Selection{
		Database: m.consumer.Database,
		Consumer: m.consumer.Consumer,
		Topics:   []string{m.topic.Topic},
		From:     []string{m.topic.Producer},
		Until:    m.topic.Newest.Add(time.Millisecond),
		Restored: true,
		Declared: in.config.Declared,
	}
	lacks := func(_ *replay.Plan, kept *reconcile.Kept) bool {
		return kept.Broker == m.topic.Broker && kept.State != reconcile.Retrying
	}

	result, err := runReplay(ctx, in, sel, replay.Config{DryRun: true, Force: in.config.Force, Only: lacks})
	if err != nil {
		return nil, err
	}

	return result.Plans[0], nil
}

// commandForMove returns the "sekali replay" that sends what planMove has found.
func commandForMove(config Config, c *reconcile.Comparison) advice.Command {
	var since time.Time
	if c.Since.Before(c.Cutoff) { // by default, a replay would begin only at the cutoff
		since = config.BackupAt
	}

	command := c.ReplayCommand(since)
	if config.Force {
		command = command.Flags("--force")
	}

	return command.Why()
}

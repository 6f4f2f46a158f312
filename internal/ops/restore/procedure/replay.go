package procedure

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

const replayRisk = "timers that they cancel may fire, and newer messages overtake them"

// replayLacking is the step replay. It sends the restored consumers what they lack, and waits until they have handled it.
// Kafka's records are read again (replay_kafka.go), and the producers' kept messages follow in the order of sending
// (replay_order.go). It returns the messages whose handlers have failed, also in earlier runs of the command.
//
// After an error, what was sent stays sent, and the services stay on hold. The next run sends what is still not
// accounted for. A second copy is harmless, because the first one's claim stops it.
func replayLacking(ctx context.Context, s step, in incident, startedEarly databases) (*failures, error) {
	failed, err := readFailures(ctx, in)
	if err != nil {
		return nil, err
	}
	replaying := in.restored.replaying()
	if len(replaying) == 0 {
		return failed, nil
	}

	if err := awaitIntactProducers(ctx, s, in, replaying.topics()); err != nil {
		return nil, err
	}
	for _, d := range replaying { // the service may have started a consumer that the backup does not know
		if _, err := d.readPositions(ctx); err != nil {
			return nil, d.failed(err)
		}
	}

	var sent int64
	if in.config.skips(stepReplay) {
		sent, err = replayAtOnce(ctx, s, in, failed)
	} else {
		sent, err = replayInOrder(ctx, s, in, startedEarly, failed)
	}
	if err != nil {
		return nil, err
	}
	s.printf(Result, "%s replayed to %s.", advice.Plural(sent, "message"), replaying.names())
	if in.config.Window > 0 {
		s.printf(Warning, "Messages that were sent within %s of each other may have swapped.", in.config.Window)
	}

	if in.config.Force { // without it, deleted records were refused
		for _, d := range replaying {
			if err := replayDeleted(ctx, s, in, d); err != nil {
				return nil, err
			}
		}
	}

	return failed, nil
}

// awaitIntactProducers is awaitRelay for the intact databases. If no relay runs, the next one sends the rows again anyway.
func awaitIntactProducers(ctx context.Context, s step, in incident, topics []string) error {
	for _, d := range in.system.Databases {
		store, _ := d.SentStore(ctx) // the step check has opened it
		if store == nil || in.config.isRestored(d.Name) {
			continue
		}

		relaying, err := store.Relaying(ctx)
		if err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if !relaying {
			continue
		}
		if err := awaitRelay(ctx, s, d, topics, "those that the lost database had handled stay lost"); err != nil {
			return err
		}
	}

	return nil
}

// replayAtOnce is for --skip replay: it sends all messages without waiting for their handlers, and returns how many.
// It leaves out the messages that have failed since the restore, because these have their own retries.
func replayAtOnce(ctx context.Context, s step, in incident, failed *failures) (int64, error) {
	replaying := in.restored.replaying()
	total, err := reread(ctx, s, in, replaying, failed, func(time.Time) error { return nil })
	if err != nil {
		return 0, err
	}

	for _, d := range replaying {
		config := replayConfig(s, in)
		config.Only = func(plan *replay.Plan, m *reconcile.Kept) bool {
			return m.FailedAt.Before(d.restore.At) && !d.rereads(plan.Consumer)
		}
		result, err := runReplay(ctx, in, in.config.lostBy(d), config)
		if err != nil {
			return 0, err
		}
		_, sent := result.Total()
		total += sent
	}
	s.printf(Warning, "Skipped, so %s.", replayRisk)

	return total, nil
}

// replayDeleted sends the consumers of Kafka the kept copies of the records that Kafka no longer had.
func replayDeleted(ctx context.Context, s step, in incident, d *database) error {
	for _, p := range d.kafkaConsumers {
		waiting, err := d.store.QueuedEvents(ctx, p.Queue)
		if err != nil {
			return d.failed(err)
		}

		sel := in.config.lostBy(d)
		sel.Consumer = p.Consumer.Name
		config := replayConfig(s, in)
		config.Only = func(_ *replay.Plan, m *reconcile.Kept) bool {
			return m.LocalAt.Before(d.restore.At) && !waiting[m.EventID()]
		}
		result, err := runReplay(ctx, in, sel, config)
		if err != nil {
			return err
		}

		if _, sent := result.Total(); sent > 0 {
			s.printf(Warning, "%s gets %s that Kafka no longer has, after newer records.",
				sel.Consumer, advice.Plural(sent, "kept message"))
		}
	}

	return nil
}

// replayConfig returns the settings of a replay that prints its progress every sayEvery.
func replayConfig(s step, in incident) replay.Config {
	said := time.Now()
	progress := func(p replay.Progress) {
		if time.Since(said) > sayEvery {
			s.print(Waiting, describeProgress(in, p))
			said = time.Now()
		}
	}

	return replay.Config{Note: in.config.Note, Force: in.config.Force, Intact: in.config.LostBroker, Progress: progress}
}

func describeProgress(in incident, p replay.Progress) advice.Text {
	text := advice.Textf("%d of at least %s are sent.", p.Sent, advice.Plural(p.Total, "message"))
	windowWouldHelp := !in.config.LostBroker && in.config.Window == 0 && p.Total-p.Sent > reconcile.PageRows

	switch {
	case p.Waiting != nil:
		return advice.Textf("%s %s", text, p.Waiting)
	case windowWouldHelp:
		return advice.Textf("%s If their order does not matter, interrupt this, and go faster: %s",
			text, in.command("--window", "1m"))
	}

	return text
}

// runReplay is replay.Run, but any part of the system that could not be read is an error. A refusal that asks the
// operator for a declaration wraps ErrUnfinished.
func runReplay(ctx context.Context, in incident, sel reconcile.Selection, c replay.Config) (replay.Replayed, error) {
	sel.AllSources = in.config.skips(stepPublishers)
	c.LeaveUnproven = true // the step check has asked

	result, err := replay.Run(ctx, in.system, sel, c)
	if err != nil && result.NeedsDeclaration() {
		return result, fmt.Errorf("%w: %w", ErrUnfinished, err)
	}

	return result, cmp.Or(err, firstUnknown(result.Unknown))
}

// firstUnknown returns the first of the parts that could not be read as an error, or nil.
func firstUnknown(all []system.Unknown) error {
	if len(all) == 0 {
		return nil
	}

	return all[0]
}

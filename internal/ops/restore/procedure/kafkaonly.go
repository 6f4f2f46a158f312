package procedure

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
)

// These are the steps for consumers of Kafka without KeepSent. Such a service cannot be put on hold, and its repeated
// events and calls get new IDs. To read its records again is still correct if all its effects were in its database.

// findKafkaOnly returns the restored databases if each reads Kafka without KeepSent, and otherwise nil.
func findKafkaOnly(ctx context.Context, in incident) (databases, error) {
	if in.config.Abandon {
		return nil, nil
	}

	var all databases
	for _, name := range in.config.restoredNames() {
		given, ok := in.given(name)
		if !ok { // the step check refuses the name
			return nil, nil
		}

		d := &database{Database: given}
		_, err := d.readPositions(ctx)
		if err != nil || !d.readsKafka() {
			return nil, d.failed(err)
		}

		d.store, err = d.SentStore(ctx)
		if d.store != nil {
			err = d.readTopics(ctx)
		}
		hasKeepSent := len(d.topics) > 0
		if err != nil || hasKeepSent {
			return nil, d.failed(err)
		}

		if d.restore.At, err = d.Inbox.Clock(ctx); err != nil { // this restore is never recorded
			return nil, d.failed(err)
		}
		all = append(all, d)
	}

	return all, nil
}

// checkKafkaOnly is the step check. It writes nothing, and ends with a question to the operator.
func checkKafkaOnly(ctx context.Context, s step, in incident) (findings, error) {
	if err := requireWholeSystem(in.system); err != nil {
		return findings{}, err
	}

	var found findings
	for _, d := range in.restored {
		if err := warnRetired(ctx, s, d); err != nil {
			return findings{}, err
		}
		cursors, err := openCursors(ctx, in, d)
		if err != nil {
			return findings{}, err
		}
		found = merge(found, s.report(describeReread(d.Name, cursors)))
	}

	doubled, err := checkDoubles(ctx, in)
	if err != nil {
		return findings{}, err
	}
	for _, effects := range doubled {
		s.printf(Warning, "%s.", effects)
	}
	for _, d := range in.restored {
		adviseSequences(ctx, s, d, d.Link.Outbox)
	}

	return found, in.config.confirm("Let " + in.restored.names() + " handle the records since the backup again")
}

// checkDoubles returns the text of decideDoubles for each database that makes calls or has published. Its error names
// all such databases, because --force accepts them all.
func checkDoubles(ctx context.Context, in incident) ([]string, error) {
	var all []string
	var refusals []error
	for _, d := range in.restored {
		consumers, err := d.Inbox.Consumers(ctx)
		published, publishedErr := recovery.HasPublished(ctx, d.Link.Outbox)
		if err := errors.Join(err, publishedErr); err != nil {
			return nil, d.failed(err)
		}

		makesCalls := slices.ContainsFunc(consumers, ledgers.MakesCalls)
		doubled, refusal := decideDoubles(in.config, d.Name, makesCalls, published)
		refusals = append(refusals, refusal)
		if doubled != "" {
			all = append(all, doubled)
		}
	}

	return all, errors.Join(refusals...)
}

// decideDoubles says which effects of a database would happen twice, or returns "". Without --force, it refuses them.
func decideDoubles(c Config, name string, makesCalls, published bool) (string, error) {
	var effects string
	switch {
	case makesCalls:
		effects = "its calls since the backup are made again with new keys, and its events get new IDs"
	case published:
		effects = "the events and timers that its handlers have published since the backup are repeated with new IDs"
	default:
		return "", nil
	}

	doubled := name + " does not have KeepSent, so " + effects + ": they take effect twice"
	if c.Force {
		return doubled, nil
	}

	return "", advice.Errorf("%s. If that does no harm, or you will repair it: %s To skip the records instead, see %s",
		doubled, advice.Recover.With(c.Restored...).Flags("--force").Why(), advice.OffsetsList)
}

// replayKafkaOnly is the step replay. A service's first event may be younger than its backup, so the step repeats
// checkDoubles after each window, and stops with its refusal.
func replayKafkaOnly(ctx context.Context, s step, in incident) (*failures, error) {
	s.printf(Result, "Start the service of %s now, unless it runs.", in.restored.names())
	if err := in.config.startServices(ctx); err != nil {
		return nil, err
	}
	for _, d := range in.restored {
		if err := markStoredRecords(ctx, d, d.restore.At); err != nil {
			return nil, err
		}
	}

	failed := newFailures(in.config.Note)
	records, err := reread(ctx, s, in, in.restored, failed, func(time.Time) error {
		_, err := checkDoubles(ctx, in)
		return err
	})
	if err != nil {
		return nil, err
	}
	s.printf(Result, "%s replayed to %s.", advice.Plural(records, "record"), in.restored.names())

	return failed, nil
}

// verifyKafkaOnly is the step verify, without a reconciliation. If one of its checks fails, the others still run.
func verifyKafkaOnly(ctx context.Context, s step, in incident, earlier findings) error {
	doubled, doublesErr := checkDoubles(ctx, in)
	partitionsErr := verifyPartitions(ctx, s, in)
	lettersErr := verifyLetters(ctx, s, in, nil)
	if err := errors.Join(doublesErr, partitionsErr, lettersErr); err != nil {
		return err
	}

	found := findings{unseen: []string{
		"effects outside the database", "the last second before a failover, in partitions that have not stopped",
	}}
	if len(doubled) > 0 {
		found.unseen = append(found.unseen, "the events and calls that took effect twice")
	}
	s.report(summarise(in, reconcile.Reconciliation{}, merge(earlier, found), s.out.problems))

	return nil
}

package procedure

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// freshRecord is the age up to which a recorded recovery is taken for the one that the operator means.
	freshRecord = time.Hour
	// timeSlack is how far apart two times can be that mean one moment: a heartbeat is older than its backup.
	timeSlack = time.Minute
)

// checked is the result of the step check.
type checked struct {
	restored databases
	// readers are the ordered consumers in intact databases that read a restored producer.
	readers []groups.Reader
	found   findings
}

// check is the step check. It writes nothing, and refuses what a later step would, so that no service is put on hold in
// vain. For a new restore, it ends with a question to the operator. If the answer is no, the error comes with the result.
func check(ctx context.Context, s step, in incident) (checked, error) {
	if err := checkIntactDatabases(ctx, s, in); err != nil {
		return checked{}, err
	}
	restored, err := openRestored(ctx, in)
	if err != nil {
		return checked{}, err
	}
	if err := checkDeclarations(ctx, in); err != nil {
		return checked{}, err
	}

	result := checked{restored: restored}
	for _, d := range restored {
		readers, found, err := checkDatabase(ctx, s, in, d)
		if err != nil {
			return checked{}, err
		}
		result.readers = append(result.readers, readers...)
		result.found = merge(result.found, found)

		if d.readsKafka() && !d.needsKeptMessages() {
			continue
		}
		unkept, err := checkUnkept(ctx, s, in, in.config.lostBy(d), dateDatabaseLoss(d, in.config.BackupAt))
		if err != nil {
			return checked{}, err
		}
		result.found = merge(result.found, unkept)
	}

	for _, d := range restored.inPhase(recovery.Hold) {
		adviseSequences(ctx, s, d, d.store.DB)
	}

	if err := announceDecision(ctx, s, in); err != nil {
		return checked{}, err
	}

	isNew := func(d *database) bool { return d.restore.ID == 0 }
	if !slices.ContainsFunc(restored, isNew) {
		return result, nil
	}

	return result, in.config.confirm("Hold the services of " + restored.names() + ", and let them repeat their work since the backup")
}

// requireWholeSystem fails if a part of the system could not be opened.
func requireWholeSystem(sys *system.System) error {
	if len(sys.Unknown) > 0 {
		return fmt.Errorf("%w; a recovery needs all of the system", sys.Unknown[0])
	}

	return nil
}

// checkIntactDatabases fails if a database is unreachable, or if one that is not named has an unfinished recovery.
func checkIntactDatabases(ctx context.Context, s step, in incident) error {
	if err := requireWholeSystem(in.system); err != nil {
		return err
	}

	for _, d := range in.system.Databases {
		store, err := d.SentStore(ctx)
		if err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if in.config.isRestored(d.Name) {
			continue
		}
		if store == nil {
			s.printf(Warning, "%s shows no sign of KeepSent: nothing that it has sent can be replayed.", d.Name)
			continue
		}

		restore, err := store.Restore(ctx)
		if err != nil {
			return d.Unreachable(system.PartDatabase, err)
		}
		if restore.Phase != recovery.Done {
			both := advice.Recover.With(in.config.Restored...).With(d.Name).Why()
			return advice.Errorf("the recovery of %s is not finished: %s", d.Name, both)
		}
	}

	return nil
}

// refuseWithoutKeepSent returns the error for a database whose service would not obey a recovery.
func refuseWithoutKeepSent(ctx context.Context, d *database, why string) error {
	if positions, _ := d.readPositions(ctx); len(positions) > 0 { // an error only costs this hint
		return fmt.Errorf("%s %s, but can read Kafka again: recover it in a command of its own", d.Name, why)
	}

	return advice.Errorf("%s %s, so its repeated work would get new event IDs and call keys, and take effect twice. "+
		"To recover by hand, before its service starts: advance its ID sequences, for each consumer %s then %s and, if you "+
		"accept those doubled effects, %s",
		d.Name, why, advice.InboxHorizon.With("CONSUMER", "now").Why(), advice.OrderAdvance.With(d.Name).Why(),
		advice.Replay.With("CONSUMER").Flag("--since", "TIME").Flags("--force").Why())
}

// checkKeepSent is for a restored database without subscriptions and kept messages. That may be an idle producer, so
// --force accepts it. But a consumer with KeepSent would have left a subscription.
func checkKeepSent(ctx context.Context, s step, in incident, d *database) error {
	var consumers []inbox.Consumer
	if d.Inbox != nil {
		var err error
		if consumers, err = d.Inbox.Consumers(ctx); err != nil {
			return d.failed(err)
		}
	}

	const why = "shows no sign of KeepSent, neither a subscription nor a sent message"
	readsQueue := slices.ContainsFunc(consumers, func(c inbox.Consumer) bool { return c.Queue != "" })
	if readsQueue || !in.config.Force {
		return refuseWithoutKeepSent(ctx, d, why)
	}
	s.printf(Warning, "%s %s. Without KeepSent, its service is not held, and its repeated work takes effect twice.",
		d.Name, why)

	return nil
}

// checkDatabase sets d.restore to the restore that the operator means, and prints what its recovery will do. It returns
// the database's ordered consumers in intact databases.
func checkDatabase(ctx context.Context, s step, in incident, d *database) ([]groups.Reader, findings, error) {
	bounds, err := d.store.Bounds(ctx)
	if err != nil {
		return nil, findings{}, d.failed(err)
	}
	if !d.hasConsumers() && bounds.Last == 0 {
		if err := checkKeepSent(ctx, s, in, d); err != nil {
			return nil, findings{}, err
		}
	}

	const dryRun = true
	counters, err := groups.AdvanceCounters(ctx, in.system, d.Name, dryRun, in.config.Note)
	if err := cmp.Or(err, firstUnknown(counters.Unknown)); err != nil {
		return nil, findings{}, err
	}
	readers := intactReaders(in.config, counters.Readers)

	if err := refuseSecondRestore(ctx, in, d, bounds.Now); err != nil {
		return nil, findings{}, err
	}
	restore, warning, err := chooseRestore(in.config, d, bounds.Now, counters.Raised)
	if err != nil {
		return nil, findings{}, err
	}
	s.report(warning)
	if restore.ID == 0 {
		d.formerID = d.restore.ID
		d.restore = restore
	}
	if restore.Phase == recovery.Done {
		return readers, findings{}, nil
	}

	planned, found, err := checkReplay(ctx, s, in, d, bounds.Now)
	if err != nil {
		return nil, findings{}, err
	}
	behind := advice.Plural(counters.Raised, "counter")
	if d.readsKafka() && planned == 0 {
		s.printf(Result, "%s has %s to advance.", d.Name, behind)
	} else {
		s.printf(Result, "%s lacks %s, queued ones included, and has %s to advance.",
			d.Name, advice.Plural(planned, "message"), behind)
	}

	return readers, found, nil
}

// chooseRestore decides between the database's latest recorded restore and a new one, whose ID is 0. Recover states the
// rule. behind counts the database's counters that its consumers are ahead of.
func chooseRestore(c Config, d *database, now time.Time, behind int64) (recovery.Restore, findings, error) {
	last := d.restore
	if last.ID == 0 || c.At.After(last.At) {
		at, err := timeOfNewRestore(c, d, now)
		return recovery.Restore{At: at, Phase: recovery.Hold}, findings{}, err
	}

	state := "has finished its recovery from the restore of " + times.Stamp(last.At)
	if last.Phase != recovery.Done {
		state = "has begun its recovery from the restore of " + times.Stamp(last.At)
	}
	again := advice.Textf("If it was restored again since: %s", c.commandAt(timeOfNextRestore(last, now)))

	// The phase hold ends with all counters advanced, unless the operator has skipped a wait.
	wereAdvanced := last.Phase != recovery.Hold && !slices.ContainsFunc(c.Skip, waits)

	var found findings
	switch {
	case behind > 0 && wereAdvanced:
		return last, found, advice.Errorf("%s %s, but has %s behind, as after another restore. %s",
			d.Name, state, advice.Plural(behind, "counter"), again)
	case c.At.IsZero() && now.Sub(last.Changed) > freshRecord:
		return last, found, advice.Errorf("%s %s, but a backup would have that record, too. %s If not: %s",
			d.Name, state, again, c.commandAt(last.At))
	case !c.At.Equal(last.At):
		found.addf(Warning, "%s %s, so no new one is recorded. %s", d.Name, state, again)
	}

	return last, found, nil
}

// timeOfNewRestore checks --at, which defaults to now. With a time that is too early, lost work would count as new.
func timeOfNewRestore(c Config, d *database, now time.Time) (time.Time, error) {
	switch {
	case c.At.IsZero():
		return times.RoundUp(now), nil
	case c.At.After(now.Add(timeSlack)):
		return time.Time{}, fmt.Errorf("%s is in the future: give the time at which the lost database stopped", times.Stamp(c.At))
	case c.At.Before(now.Add(-timeSlack)) && c.At.Before(d.lastHeartbeat.Add(timeSlack)):
		return time.Time{}, advice.Errorf("%s was at work until %s, so %s is too early: give the time at which the lost "+
			"database stopped, not that of its backup. A later time is safe: %s",
			d.Name, times.Stamp(d.lastHeartbeat), times.Stamp(c.At), c.commandAt(times.RoundUp(now)))
	}

	return times.RoundUp(c.At), nil
}

// timeOfNextRestore returns a value for --at that declares a restore after the last one.
func timeOfNextRestore(last recovery.Restore, now time.Time) time.Time {
	return times.Later(times.RoundUp(now), last.At.Add(time.Second))
}

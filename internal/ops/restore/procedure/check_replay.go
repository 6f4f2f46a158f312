package procedure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// checkReplay refuses a replay to a database that would be incomplete, or could double an effect. It returns how many
// kept messages the replay would send.
func checkReplay(ctx context.Context, s step, in incident, d *database, now time.Time) (int64, findings, error) {
	if d.Inbox == nil {
		return 0, findings{}, nil
	}
	if err := warnRetired(ctx, s, d); err != nil {
		return 0, findings{}, err
	}
	if err := checkRetention(ctx, s, in, d, now); err != nil {
		return 0, findings{}, err
	}

	cursors, err := openCursors(ctx, in, d)
	if err != nil {
		return 0, findings{}, err
	}
	found := s.report(describeReread(d.Name, cursors))
	if err := checkRepeatable(ctx, in, d, cursors); err != nil {
		return 0, findings{}, err
	}

	result, err := tryReplay(ctx, s, in, in.config.lostBy(d), replay.Config{
		Assumed: &recovery.Restore{ID: d.formerID + 1, At: d.restore.At, Phase: recovery.Replay},
		Only:    func(plan *replay.Plan, _ *reconcile.Kept) bool { return !d.rereads(plan.Consumer) },
	})
	planned, _ := result.Total()

	return planned, found, err
}

// tryReplay makes a dry run, and returns its refusal. A consumer that cannot be compared is a problem, unless it is paused.
func tryReplay(ctx context.Context, s step, in incident, sel reconcile.Selection, c replay.Config) (replay.Replayed, error) {
	c.DryRun = true
	c.Force = in.config.Force

	result, err := runReplay(ctx, in, sel, c)
	for _, plan := range result.Plans {
		if plan.NotCompared != nil && !plan.Registration.Paused() {
			s.printf(Problem, "%s gets no replay: %s", plan.Consumer, plan.NotCompared)
		}
	}

	return result, cmp.Or(err, checkPublishers(s, in.config, result.Plans))
}

// checkPublishers refuses to guess whether a consumer reads a source of which it has no message.
func checkPublishers(s step, c Config, plans []*replay.Plan) error {
	var doubts []string
	for _, plan := range plans {
		for _, source := range plan.Unproven {
			doubts = append(doubts, fmt.Sprintf("%s has no message of %s", plan.Consumer, source))
		}
	}

	switch {
	case len(doubts) == 0:
		return nil
	case c.skips(stepUnread):
		s.printf(Warning, "%s: these are not replayed.", strings.Join(doubts, "; "))
		return nil
	}

	return fmt.Errorf("%s. A Watermill application may use one topic name on several brokers: add --skip %s to replay "+
		"these messages, or --skip %s if they went elsewhere", strings.Join(doubts, "; "), stepPublishers, stepUnread)
}

// checkRetention refuses a backup that is older than the kept messages, unless the operator gives --force.
func checkRetention(ctx context.Context, s step, in incident, d *database, now time.Time) error {
	if !d.needsKeptMessages() || d.lastHeartbeat.IsZero() {
		return nil
	}

	var anyKept bool
	var shortest time.Duration // of the producers' KeepSent
	for _, producer := range in.system.Databases {
		store, _ := producer.SentStore(ctx) // checkIntactDatabases has opened it
		if store == nil {
			continue
		}

		oldest, err := store.SentPage(ctx, recovery.SentFilter{Topics: d.topics, Limit: 1})
		period, periodErr := store.Period(ctx)
		if err := errors.Join(err, periodErr); err != nil {
			return producer.Unreachable(system.PartDatabase, err)
		}
		if period > 0 {
			shortest = min(period, cmp.Or(shortest, period))
		}
		if len(oldest) == 0 {
			continue
		}
		anyKept = true

		found, err := decideRetention(in.config, d, retention{producer.Name, oldest[0].At, period}, now)
		if err != nil {
			return err
		}
		s.report(found)
	}

	if !anyKept && now.Sub(d.lastHeartbeat) > shortest && !in.config.Force {
		return fmt.Errorf("no given database keeps a message for %s, so those since its backup of about %s may have expired, "+
			"or have another producer. Give that database, or accept their loss with --force",
			d.Name, times.Stamp(d.lastHeartbeat))
	}

	return nil
}

// retention says how far back a producer's kept messages for a restored database reach.
type retention struct {
	producer string
	oldest   time.Time
	period   time.Duration // its KeepSent
}

// decideRetention rates the time between a backup and an intact producer's oldest kept message. If nothing can have
// expired yet, the producer may just have been idle, so that is only a warning.
func decideRetention(c Config, d *database, kept retention, now time.Time) (findings, error) {
	var found findings
	if c.isRestored(kept.producer) || !kept.oldest.After(d.lastHeartbeat.Add(timeSlack)) {
		return found, nil
	}

	gap := fmt.Sprintf("%s has kept messages for %s only since %s, and the backup is of about %s",
		kept.producer, d.Name, times.Stamp(kept.oldest), times.Stamp(d.lastHeartbeat))
	if now.Sub(d.lastHeartbeat) > kept.period && !c.Force {
		return found, fmt.Errorf("%s: older ones have expired. Restore a newer backup, or accept their loss with --force", gap)
	}
	found.addf(Warning, "%s: anything that it sent in between cannot be replayed.", gap)

	return found, nil
}

// dateDatabaseLoss bounds the lost period of a database. backupAt is --backup-at, or zero.
func dateDatabaseLoss(d *database, backupAt time.Time) reconcile.LossTimes {
	at := d.restore.At
	if !backupAt.IsZero() {
		return reconcile.LossTimes{Intact: backupAt, Over: at, CaughtUp: true}
	}

	// In a later run of the command, the restarted service has replaced the backup's heartbeats.
	replaced := d.restore.ID != 0 && (d.lastHeartbeat.IsZero() || d.lastHeartbeat.After(at.Add(-time.Second)))
	if replaced {
		return reconcile.LossTimes{Intact: at.Add(-timeSlack), Over: at}
	}

	return reconcile.LossTimes{Intact: d.lastHeartbeat, Over: at, CaughtUp: true}
}

// checkUnkept reports the periods in which a producer sent without KeepSent, if the selected consumers may have lost
// those messages. Each is a problem, or with --force a warning.
func checkUnkept(ctx context.Context, s step, in incident, sel reconcile.Selection, loss reconcile.LossTimes) (findings, error) {
	scope, err := reconcile.Open(ctx, in.system, sel)
	if err != nil {
		return findings{}, err
	}

	var found findings
	addUnseen := func(producer string) { found.unseen = append(found.unseen, "what "+producer+" sent without KeepSent") }
	for _, name := range scope.KeepingNothing(ctx) {
		addUnseen(name)
	}

	for _, c := range scope.Comparisons {
		periods, err := c.UnkeptIn(ctx, loss)
		if err != nil {
			return findings{}, err
		}

		for _, period := range periods {
			producer := period.Producer()
			keep, err := producer.Store.Period(ctx)
			if err != nil {
				return findings{}, producer.Unreachable(system.PartDatabase, err)
			}
			if in.config.LostBroker && keep > 0 && c.Clock().Sub(period.Until) > keep { // no recovery reaches so far back
				continue
			}

			addUnseen(producer.Name)
			lacks := fmt.Sprintf("%s, so %s may lack messages that cannot be replayed.", period, c.Consumer)
			if in.config.Force {
				s.printf(Warning, "%s", lacks)
			} else {
				s.printf(Problem, "%s Have them sent again with the same IDs, or accept their loss; then add --force.", lacks)
				found.acceptWith("--force")
			}
		}
	}

	return found, scope.Err()
}

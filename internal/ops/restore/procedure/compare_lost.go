package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

// decisionLog is the audit log of a restored database, with the decisions about its withheld events.
type decisionLog struct {
	audit *recovery.Audit
	// keys were discarded by an operator or by --match-content, or were matched with a discarded event. None counts as lost.
	keys []string
}

func readDecisionLogs(ctx context.Context, restored databases) (map[*database]decisionLog, error) {
	logs := make(map[*database]decisionLog)
	for _, d := range restored.withConsumers() {
		log, err := recovery.OpenAudit(ctx, d.Pool)
		if err != nil {
			return nil, d.failed(err)
		}

		noConsumer := []string{""}
		discarded, err := log.Keys(ctx, noConsumer, audit.ActionOutboxDiscard, d.restore.At)
		matched, matchedErr := log.Keys(ctx, noConsumer, audit.ActionMatched, d.restore.At)
		if err := errors.Join(err, matchedErr); err != nil {
			return nil, d.failed(err)
		}
		logs[d] = decisionLog{audit: log, keys: slices.Concat(discarded, matched)}
	}

	return logs, nil
}

// examine reads what the decisions need to know about each receiver. It writes nothing.
func examine(
	ctx context.Context, c Config, receivers []*receiver, startedEarly databases, logs map[*database]decisionLog,
) ([]examined, error) {
	var all []examined
	for _, r := range receivers {
		lost, err := findLost(ctx, r, startedEarly, logs)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.Consumer, err)
		}

		e := examined{
			receiver: r,
			lost:     lost,
			queue:    r.QueueStatus(),
			intact:   !c.isRestored(r.Database),
		}
		if e.intact || r.mayHaveNewerBackup(c) {
			if e.repeats, err = readRepeats(ctx, r); err != nil {
				return nil, err
			}
		}
		all = append(all, e)
	}

	return all, nil
}

// findLost returns the events that a receiver has got since the backups of its sources, and that no database has.
func findLost(ctx context.Context, r *receiver, startedEarly databases, logs map[*database]decisionLog) (reconcile.Lost, error) {
	if err := r.ReadQueue(ctx); err != nil {
		return reconcile.Lost{}, err
	}

	since := make(map[string]time.Time)
	var decided []string
	for _, d := range r.sources {
		from, err := lostSince(ctx, d, slices.Contains(startedEarly, d))
		if err != nil {
			return reconcile.Lost{}, err
		}
		since[d.Name] = from
		decided = append(decided, logs[d].keys...)
	}

	return r.FindLost(ctx, since, decided)
}

// lostSince returns a time before the first event that a restored database has forgotten, by its own clock.
func lostSince(ctx context.Context, d *database, startedEarly bool) (time.Time, error) {
	from, err := d.store.LastSent(ctx, d.restore.At)
	period, periodErr := d.store.Period(ctx)
	bounds, boundsErr := d.store.Bounds(ctx)
	if err := errors.Join(err, periodErr, boundsErr); err != nil {
		return time.Time{}, d.failed(err)
	}

	if startedEarly && !from.IsZero() { // its last rows before the hold are not from the backup
		from = bounds.Oldest
	}
	if period > 0 { // older rows have expired, and would look lost
		from = times.Later(from, bounds.Now.Add(-period))
	}

	return from, nil
}

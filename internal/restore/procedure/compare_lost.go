package procedure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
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
func (c *comparer) examine(ctx context.Context, receivers []*receiver, logs map[*database]decisionLog) ([]examined, error) {
	var all []examined
	for _, r := range receivers {
		lost, err := findLost(ctx, r, c.startedEarly, logs)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", r.Consumer, err)
		}

		e := examined{
			receiver: r,
			lost:     lost,
			queue:    r.QueueStatus(),
			drained:  c.drained[r.id()],
			intact:   !c.in.config.isRestored(r.Database),
		}
		if e.intact {
			if e.reusedKey, err = hasReusedKey(ctx, r); err != nil {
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

// hasReusedKey reports whether the receiver knows the key of a repeated event, but with other content. If a sequence gave
// that key, it may have belonged to another event, whose repeat now has a new key. That cannot happen with a UUID.
func hasReusedKey(ctx context.Context, r *receiver) (bool, error) {
	isRepeated := func(m recovery.Sent) bool { return m.Message.Metadata[wire.HeaderRepeated] != "" }
	reusesKey := func(m *reconcile.Kept) bool { return uuid.Validate(m.Key) != nil && r.Conflicts(m) }

	reused := false
	visit := func(page []recovery.Sent) error {
		own, err := r.StatesOf(ctx, filter(page, isRepeated))
		reused = reused || slices.ContainsFunc(own, reusesKey)
		return err
	}

	for _, d := range r.sources {
		withheld := recovery.SentFilter{Topics: r.Topics, Bodies: true}
		if err := d.eachPage(ctx, d.store.Withheld(), &withheld, visit); err != nil {
			return false, err
		}
		sent := recovery.SentFilter{Topics: r.Topics, Bodies: true, Since: d.restore.At}
		if err := d.eachPage(ctx, d.store, &sent, visit); err != nil {
			return false, err
		}
	}

	return reused, nil
}

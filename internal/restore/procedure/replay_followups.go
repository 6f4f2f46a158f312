package procedure

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// follower reads the events that a restored database publishes during the replay. Restored consumers defer the copies
// that come from the broker, like all live messages, so the replay must send them these events itself.
type follower struct {
	db *database
	// began is the start of the replay. A chain of events that began later is live traffic.
	began time.Time
	// sent and withheld select the rows that are not read yet.
	sent, withheld recovery.SentFilter
}

func newFollower(ctx context.Context, d *database) (*follower, error) {
	bounds, err := d.store.Bounds(ctx)
	if err != nil {
		return nil, d.failed(err)
	}

	return &follower{
		db:       d,
		began:    bounds.Now,
		sent:     recovery.SentFilter{Since: d.restore.Changed, Bodies: true},
		withheld: recovery.SentFilter{Bodies: true},
	}, nil
}

// isFollowUp reports whether a kept message was published in the phase replay, so that a follower reads it.
func isFollowUp(restored databases, m *reconcile.Kept) bool {
	d := restored.named(m.Producer().Name)

	return d != nil && d.hasConsumers() && d.restore.Phase == recovery.Replay && !m.At.Before(d.restore.Changed)
}

// readFollowUps returns the new events of the restored databases that the restored consumers lack.
func (r *orderedReplay) readFollowUps(ctx context.Context) ([]addressed, error) {
	var all []addressed
	for _, f := range r.followers {
		if err := awaitRelay(ctx, r.step, f.db.Database, r.in.restored.topics(), replayRisk); err != nil {
			return nil, err
		}

		visit := func(page []recovery.Sent) error {
			lacked, err := r.addressLacked(ctx, f.db, page)
			all = append(all, filter(lacked, func(m addressed) bool { return !m.FirstTime().After(f.began) })...)

			return err
		}
		if err := f.db.eachPage(ctx, f.db.store, &f.sent, visit); err != nil {
			return nil, err
		}
		if err := f.db.eachPage(ctx, f.db.store.Withheld(), &f.withheld, visit); err != nil {
			return nil, err
		}
	}

	return all, nil
}

// readUnsent returns the backup's unsent events and due timers of the restored databases without consumers, as far as
// the restored consumers lack them. The lost database may have sent them, and its service starts only after the replay.
// The work that they cause would then be repeated after the recovery has compared it. Without consumers, no replayed
// message can cancel such a timer.
func (r *orderedReplay) readUnsent(ctx context.Context) ([]addressed, error) {
	var all []addressed
	for _, d := range r.in.restored.onHold() {
		if d.hasConsumers() {
			continue
		}

		events, err := r.addressUnsent(ctx, d, d.store.Outbox())
		if err != nil {
			return nil, err
		}
		timers, err := r.addressUnsent(ctx, d, d.store.DueTimers(d.restore))
		if err != nil {
			return nil, err
		}

		// Timers are stored in the order of their scheduling, but enter the outbox when they are due.
		slices.SortStableFunc(timers, func(a, b addressed) int { return a.At.Compare(b.At) })
		all = slices.Concat(all, events, timers)
	}

	return filter(all, func(m addressed) bool { return !r.in.restored.rereads(m.to.Compared) }), nil
}

// addressUnsent is addressLacked for all rows of a view.
func (r *orderedReplay) addressUnsent(ctx context.Context, d *database, view *recovery.Store) ([]addressed, error) {
	broker, err := d.store.LatestBroker(ctx)
	if err != nil {
		return nil, d.failed(err)
	}

	var all []addressed
	err = d.eachPage(ctx, view, &recovery.SentFilter{Bodies: true}, func(page []recovery.Sent) error {
		for i := range page {
			page[i].Broker = broker
		}
		lacked, err := r.addressLacked(ctx, d, page)
		all = append(all, lacked...)

		return err
	})

	return all, err
}

// addressLacked returns a producer's events once for each restored consumer that lacks them. They are due after the
// kept messages of the producer's backup, which left its outbox first.
func (r *orderedReplay) addressLacked(ctx context.Context, producer *database, page []recovery.Sent) ([]addressed, error) {
	var all []addressed
	for _, to := range r.tracker.targets {
		lacked, err := lackedBy(ctx, to.Plan, page, r.tracker.failed)
		if err != nil {
			return nil, err
		}
		for _, m := range lacked {
			if to.Doubts(producer.Name, m) {
				continue
			}

			event := address(m, to)
			event.outbox = producer
			event.due = times.Later(m.FirstTime(), r.keptUntil[route{producer, to.Plan}])
			all = append(all, event)
		}
	}

	return all, nil
}

// lackedBy returns the rows that a consumer has not accounted for, except overtaken ones, which have their own retries.
func lackedBy(ctx context.Context, plan *replay.Plan, rows []recovery.Sent, failed *failures) ([]*reconcile.Kept, error) {
	own, err := plan.StatesOf(ctx, rows)

	return filter(own, func(m *reconcile.Kept) bool { return !m.State.Accounted() && !failed.isOvertaken(plan, m) }), err
}

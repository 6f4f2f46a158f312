package procedure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// maxMarkedLeftOut limits the marks recovery.LeftOut of one replay, because a relay reads all marks for each batch.
const maxMarkedLeftOut = 100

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

// isFollowUp reports whether a kept message was sent in the phase replay, so that a follower or readUnsent reads it.
func isFollowUp(restored databases, m *reconcile.Kept) bool {
	d := restored.named(m.Producer().Name)

	return d != nil && d.restore.Phase == recovery.Replay && !m.At.Before(d.restore.Changed)
}

// readFollowUps returns the new events of the restored databases that the restored consumers lack.
func (r *orderedReplay) readFollowUps(ctx context.Context) ([]addressed, error) {
	var all []addressed
	for _, f := range r.followers {
		if err := awaitRelay(ctx, r.step, f.db.Database, r.in.restored.topics(), replayRisk); err != nil {
			return nil, err
		}

		sent, err := r.readLacked(ctx, f, f.db.store, &f.sent)
		if err != nil {
			return nil, err
		}
		withheld, err := r.readLacked(ctx, f, f.db.store.Withheld(), &f.withheld)
		if err != nil {
			return nil, err
		}
		safe, err := r.leaveOutRisky(ctx, f.db, withheld)
		if err != nil {
			return nil, err
		}
		all = slices.Concat(all, sent, safe)
	}

	return all, nil
}

// readLacked returns the next repeated events in rows that the restored consumers lack, and advances unread.
func (r *orderedReplay) readLacked(
	ctx context.Context, f *follower, rows *recovery.Store, unread *recovery.SentFilter,
) ([]addressed, error) {
	var all []addressed
	err := f.db.eachPage(ctx, rows, unread, func(page []recovery.Sent) error {
		for _, to := range r.tracker.targets {
			if err := r.newer.noteRepeats(ctx, to.Comparison, f.db, page); err != nil {
				return err
			}
		}

		lacked, err := r.addressLacked(ctx, f.db, page)
		all = append(all, filter(lacked, func(m addressed) bool { return !m.FirstTime().After(f.began) })...)

		return err
	})

	return all, err
}

// leaveOutRisky returns the withheld events that their consumers cannot have under other IDs. The step compare decides
// the others. The replay goes on without them, so the first ones are marked for the step overtaken.
func (r *orderedReplay) leaveOutRisky(ctx context.Context, producer *database, withheld []addressed) ([]addressed, error) {
	var safe []addressed
	var leftOut []string
	for _, m := range withheld {
		risky, err := r.newer.mayDouble(ctx, m.to.Comparison, m.Kept)
		if err != nil {
			return nil, err
		}

		if !risky {
			safe = append(safe, m)
		} else if r.markedLeftOut[producer] < maxMarkedLeftOut {
			r.markedLeftOut[producer]++
			leftOut = append(leftOut, inbox.StoredKey(m.EventID()))
		}
	}
	if len(leftOut) == 0 {
		return safe, nil
	}

	return safe, producer.failed(producer.store.SetMark(ctx, producer.restore.ID, recovery.LeftOut, leftOut...))
}

// readUnsent returns the backup's unsent events and due timers of the restored databases without consumers, as far as
// the restored consumers lack them. The lost database may have sent them, and its service may start only after the replay.
// The work that they cause would then be repeated after the recovery has compared it. Without consumers, no replayed
// message can cancel such a timer.
func (r *orderedReplay) readUnsent(ctx context.Context) ([]addressed, error) {
	var all []addressed
	for _, d := range r.in.restored.inPhase(recovery.Replay) {
		if d.hasConsumers() {
			continue
		}

		broker, err := d.store.LatestBroker(ctx)
		if err != nil {
			return nil, d.failed(err)
		}
		events, err := r.addressRows(ctx, d, broker, d.store.Outbox(), time.Time{})
		if err != nil {
			return nil, err
		}
		// A service that runs already has sent some. Reading these second may repeat an event, but misses none.
		relayed, err := r.addressRows(ctx, d, broker, d.store, d.restore.Changed)
		if err != nil {
			return nil, err
		}
		timers, err := r.addressRows(ctx, d, broker, d.store.DueTimers(d.restore), time.Time{})
		if err != nil {
			return nil, err
		}

		// Timers are stored in the order of their scheduling, but enter the outbox when they are due.
		slices.SortStableFunc(timers, func(a, b addressed) int { return a.At.Compare(b.At) })
		all = slices.Concat(all, relayed, events, timers)
	}

	return filter(all, func(m addressed) bool { return !r.in.restored.rereads(m.to.Compared) }), nil
}

// addressRows is addressLacked for the rows of a store or a view since a time. Rows that name no broker get broker.
func (r *orderedReplay) addressRows(
	ctx context.Context, d *database, broker string, rows *recovery.Store, since time.Time,
) ([]addressed, error) {
	var all []addressed
	err := d.eachPage(ctx, rows, &recovery.SentFilter{Since: since, Bodies: true}, func(page []recovery.Sent) error {
		for i := range page {
			page[i].Broker = cmp.Or(page[i].Broker, broker)
		}
		lacked, err := r.addressLacked(ctx, d, page)
		all = append(all, lacked...)

		return err
	})

	return all, err
}

// addressLacked returns a producer's events once for each restored consumer that lacks them. They keep their order.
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
			all = append(all, event)
		}
	}
	slices.SortStableFunc(all, func(a, b addressed) int { return cmp.Compare(a.ID, b.ID) })

	return all, nil
}

// lackedBy returns the rows that a consumer has not accounted for, except overtaken ones, which have their own retries.
func lackedBy(ctx context.Context, plan *replay.Plan, rows []recovery.Sent, failed *failures) ([]*reconcile.Kept, error) {
	own, err := plan.StatesOf(ctx, rows)

	return filter(own, func(m *reconcile.Kept) bool { return !m.State.Accounted() && !failed.isOvertaken(plan, m) }), err
}

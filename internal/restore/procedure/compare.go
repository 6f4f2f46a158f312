package procedure

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

// Repeated work may publish an event under another ID than the lost database did: after a release, with a generated ID,
// or from another cause. So the relay withholds repeated events from the consumers of intact databases. Such an event
// may leave if each consumer knows its key, or has no orphan that it could double.

// drainBeforeResume limits how long a held service waits for the queues of other services.
const drainBeforeResume = 20 * time.Second

const compareRisk = "events that are still queued are not compared, and may take effect twice"

// guard makes the relay of a database withhold its repeated events.
func (r *recoverer) guard(ctx context.Context, d *restored) error {
	if err := d.store.DateUnsent(ctx, d.restore, r.firstLostAt()); err != nil || len(d.topics) == 0 { // only handlers repeat work
		return d.failed(err)
	}
	_, sc, err := r.consumers(ctx)
	if err != nil {
		return err
	}

	var topics []string
	for _, c := range sc.Comparisons {
		if c.NotCompared == nil && !slices.Contains(r.Restored, c.Database) {
			topics = append(topics, c.Topics...)
		}
	}

	return cmp.Or(sc.Err(), d.failed(d.store.SetMark(ctx, d.restore.ID, recovery.Guarded, topics...)))
}

// unguard lets further events pass. Those that are withheld stay, because sending them cannot be undone.
func (r *recoverer) unguard(ctx context.Context, d *restored) error {
	guarded, err := d.store.Marked(ctx, recovery.Guarded)
	n, countErr := recovery.CountWithheld(ctx, d.store.DB)
	if err := errors.Join(err, countErr); err != nil {
		return err
	}
	if n > 0 {
		r.reportf(Warning, "%s withholds %s. Retry or discard them: %s",
			d.Name, advice.Plural(n, "repeated event"), advice.OutboxList.In(d.Name))
	}

	return d.store.ClearMark(ctx, d.restore.ID, recovery.Guarded, guarded...)
}

// compareReplayed sends the events of the replay before the services resume, so that newer events stay behind them.
func (r *recoverer) compareReplayed(ctx context.Context) error {
	if len(r.consuming()) == 0 {
		return nil
	}
	end := time.Now().Add(min(drainBeforeResume, cmp.Or(r.Wait, DefaultWait)/2))
	_, err := r.sift(ctx, func(w *witness) bool {
		worth := time.Now().Before(end) || r.isDeferring(w) // a lost event that stays in its queue would run
		return worth && !r.rereads(w.Compared)              // it reads nothing from Kafka while it is held
	})
	if err != nil {
		return err
	}

	return r.withholdOriginals(ctx)
}

// compareRest sends what timers and deferred messages have caused, before groups are judged by their gaps.
func (r *recoverer) compareRest(ctx context.Context) error {
	for _, d := range r.sites {
		if guarded, err := d.store.Marked(ctx, recovery.Guarded); err != nil {
			return d.failed(err)
		} else if len(guarded) > 0 {
			_, err := r.compareAll(ctx)
			return err
		}
	}

	if err := r.awaitRepeatedWork(ctx); err != nil {
		return err
	}

	return r.awaitArrival(ctx)
}

// compareAll waits for the repeated work, sends what may leave, and waits until that has arrived.
func (r *recoverer) compareAll(ctx context.Context) (*sieve, error) {
	if err := r.awaitRepeatedWork(ctx); err != nil {
		return nil, err
	}
	s, err := r.sift(ctx, (*witness).isAwaited)
	if err != nil {
		return nil, err
	}

	return s, r.awaitArrival(ctx)
}

// isAwaited reports whether the last comparison waits for the witness's queue. It does not wait for a stopped consumer
// whose producers repeat no work, because no event can reach that consumer twice.
func (w *witness) isAwaited() bool { return len(topicsOf(w.sources)) > 0 || w.State.Stopped == "" }

// awaitArrival waits until the running consumers have what the restored databases sent, so that their conflicts show.
func (r *recoverer) awaitArrival(ctx context.Context) error {
	const risk = "conflicts of the repeated events may go unreported"
	if r.arrived || r.missing || len(r.withConsumers()) == 0 {
		return nil
	}
	all, err := r.witnesses(ctx)
	if err != nil {
		return err
	}
	if err := r.awaitEvents(ctx, all, risk); err != nil {
		return err
	}
	if err := r.reachOthers(ctx, risk); err != nil {
		return err
	}

	r.arrived = true // a duplicate leaves no trace, so only its queue tells
	return r.awaitDrained(ctx, all, make(drainedQueues), risk, func(w *witness) bool { return w.State.Stopped == "" })
}

// awaitEvents waits until the relays of the restored consumers have sent or withheld their events for the witnesses.
func (r *recoverer) awaitEvents(ctx context.Context, all []*witness, risk string) error {
	var topics []string
	for _, w := range all {
		topics = append(topics, w.Topics...)
	}
	for _, d := range r.withConsumers() {
		if err := r.awaitRelay(ctx, d.Database, topics, risk); err != nil {
			return err
		}
	}

	return nil
}

// drainedQueues has the consumers whose queues have drained, by database and name.
type drainedQueues map[[2]string]bool

func (w *witness) id() [2]string { return [2]string{w.Database, w.Consumer} }

// awaitDrained adds the witnesses that have handled all that was in their queues. It waits for those that are worth it.
func (r *recoverer) awaitDrained(
	ctx context.Context, all []*witness, drained drainedQueues, risk string, worth func(*witness) bool,
) error {
	began, quiet := time.Now(), time.Time{}
	err := r.await(ctx, risk, func(ctx context.Context) (pending advice.Text, err error) {
		for _, w := range all {
			if drained[w.id()] || w.guessed {
				continue
			}

			switch empty, err := w.hasDrained(ctx, began); {
			case err != nil:
				return nil, w.Site.Unreachable(system.PartDatabase, err)
			case empty:
				drained[w.id()], quiet = true, time.Now().Add(quietCounted)
			case worth(w):
				pending = advice.Textf("%s has yet to drain its queue: %s.", w.Consumer, cmp.Or(w.State.Stopped, "it is at work"))
			}
		}
		return pending, nil
	})
	if err != nil {
		return err
	}

	return backoff.Sleep(ctx, max(0, time.Until(quiet)))
}

// hasDrained reports that the queue is empty, or that the consumer has handled a message that was sent after a time.
func (w *witness) hasDrained(ctx context.Context, since time.Time) (drained bool, err error) {
	if w.State, err = w.ReadQueue(ctx); err != nil {
		return false, err
	}

	switch q := w.State; {
	case q.Stopped != "" && !q.Unattended():
		return false, nil
	case q.Depth != nil:
		drained = q.Depth.Waiting == 0
	default:
		stats, err := w.Site.Inbox.Stats(ctx, w.Consumer)
		if err != nil {
			return false, err
		}
		drained = stats.Newest.Before(w.Now.Add(-quietCounted))
	}
	if drained {
		return true, nil
	}

	recent := *w.Comparison
	recent.Selection.Since = w.Clock().Add(-time.Since(since))
	isNew := func(m *reconcile.Kept) bool {
		return m.Claimed.After(recent.Selection.Since) && m.FirstTime().After(recent.Selection.Since)
	}
	err = recent.Walk(ctx, recent.Start(), recent.NeedsBodies(), func(page []*reconcile.Kept) error {
		drained = drained || slices.ContainsFunc(page, isNew)
		return nil
	})

	return drained, err
}

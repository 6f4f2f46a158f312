package procedure

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// awaitDrained adds the receivers to drained that have taken all that is in their queues now. It waits only for those
// that awaited chooses. It leaves out a receiver whose sources are guessed.
func awaitDrained(
	ctx context.Context, s step, all []*receiver, drained map[consumerID]bool, awaited func(*receiver) bool, risk string,
) error {
	began := time.Now()
	var handlersDone time.Time

	err := s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
		var pending advice.Text
		for _, r := range all {
			if drained[r.id()] || r.guessed {
				continue
			}

			done, err := r.HasDrained(ctx, began, quietCounted)
			switch {
			case err != nil:
				return nil, r.Site.Unreachable(system.PartDatabase, err)
			case done:
				drained[r.id()] = true
				handlersDone = time.Now().Add(quietCounted)
			case awaited(r):
				why := cmp.Or(r.QueueStatus().Stopped, "it is at work")
				pending = advice.Textf("%s has yet to drain its queue: %s.", r.Consumer, why)
			}
		}
		return pending, nil
	})
	if err != nil {
		return err
	}

	return backoff.Sleep(ctx, max(0, time.Until(handlersDone)))
}

// awaitRestoredRelays waits until the restored services have sent or withheld their events for the receivers.
func awaitRestoredRelays(ctx context.Context, s step, restored databases, receivers []*receiver, risk string) error {
	var topics []string
	for _, r := range receivers {
		topics = append(topics, r.Topics...)
	}

	for _, d := range restored.withConsumers() {
		if err := awaitRelay(ctx, s, d.Database, topics, risk); err != nil {
			return err
		}
	}

	return nil
}

// awaitArrival waits until the running consumers have what the restored databases have sent, so that later steps see
// the conflicts. It does not wait if messages are missing, because these would never arrive.
func (c *comparer) awaitArrival(ctx context.Context, s step, missing bool) error {
	const risk = "conflicts of the repeated events may go unreported"
	if c.arrived || missing || len(c.in.restored.withConsumers()) == 0 {
		return nil
	}

	receivers, err := findReceivers(ctx, c.in)
	if err != nil {
		return err
	}
	if err := awaitRestoredRelays(ctx, s, c.in.restored, receivers, risk); err != nil {
		return err
	}

	plans, err := listUnhandled(ctx, c.in, reconcile.Selection{}, func(plan *replay.Plan, m *reconcile.Kept) bool {
		producer := m.Producer()
		sentSinceRestore := c.in.config.isRestored(producer.Name) && !m.At.Before(producer.Restore.At)
		intactAndRunning := !c.in.config.isRestored(plan.Database) && plan.QueueStatus().Stopped == ""
		return sentSinceRestore && intactAndRunning && m.State != reconcile.Missing
	})
	if err != nil {
		return err
	}
	if err := awaitHandled(ctx, s, plans, hasArrived, risk); err != nil {
		return err
	}

	// An event with a known key looks handled before it has arrived, so only the queue shows its arrival.
	if err := awaitDrained(ctx, s, receivers, make(map[consumerID]bool), (*receiver).runs, risk); err != nil {
		return err
	}
	c.arrived = true

	return nil
}

const repeatedWorkRisk = "the result of the repeated work is not checked"

// awaitRepeatedWork waits until the restored services have done all that they may have done in the lost period. It waits
// for timers only if they are due within half of --wait, and otherwise notes them in c.lateTimers.
// It also writes: it forwards withheld events to restored consumers, and records the failed messages that it gives up on.
func (c *comparer) awaitRepeatedWork(ctx context.Context, s step) error {
	timersBy := time.Now().Add(c.in.config.waitLimit() / 2)

	err := s.await(ctx, repeatedWorkRisk, func(ctx context.Context) (advice.Text, error) {
		for range 2 { // a handler may publish after its outbox was read, and commit before its claim is looked up
			for _, d := range c.in.restored.withConsumers() {
				if pending, err := c.pollTimers(ctx, d, timersBy); pending != nil || err != nil {
					return pending, err
				}
				if pending, err := c.pollHandlers(ctx, s, d); pending != nil || err != nil {
					return pending, err
				}
			}
		}
		return nil, nil
	})
	recordErr := c.failed.record(ctx) // also after an error

	return cmp.Or(err, recordErr)
}

// pollTimers returns nil unless a database has timers of the lost period, which all fire by a time.
func (c *comparer) pollTimers(ctx context.Context, d *database, by time.Time) (advice.Text, error) {
	delete(c.lateTimers, d.Name)

	timers, untilLast, err := d.store.RepeatedTimers(ctx, d.restore)
	if err != nil || timers == 0 {
		return nil, d.failed(err)
	}
	if untilLast > max(0, time.Until(by)) {
		c.lateTimers[d.Name] = time.Now().Add(untilLast)
		return nil, nil
	}

	return advice.Textf("%s has %s of the lost period to fire again, within %s.",
		d.Name, advice.Plural(timers, "timer"), untilLast.Round(time.Second)), nil
}

// pollHandlers returns nil if a database's consumers have no work left to repeat. Once they are idle, it forwards them
// the withheld events that they lack.
func (c *comparer) pollHandlers(ctx context.Context, s step, d *database) (advice.Text, error) {
	if err := awaitRelay(ctx, s, d.Database, c.in.restored.topics(), repeatedWorkRisk); err != nil {
		return nil, err
	}

	underWay := func(plan *replay.Plan, m *reconcile.Kept) bool {
		mayRun := m.State != reconcile.Missing && !plan.IsBlocked(m)
		return d.restore.Repeats(m.FirstTime()) && mayRun && !c.failed.goesOnAfter(plan, m)
	}
	plans, err := listUnhandled(ctx, c.in, reconcile.Selection{Database: d.Name}, underWay)
	if err != nil {
		return nil, err
	}
	plans = filter(plans, (*replay.Plan).CanSend)
	for _, plan := range plans {
		if plan.Planned > 0 {
			return plan.Lags(ctx, plan.Planned, 0), nil
		}
	}

	forwarded, err := c.forwardWithheld(ctx, s, plans)
	if err != nil || forwarded == 0 {
		return nil, err
	}

	return advice.Textf("%s still repeats its work.", d.Name), nil
}

// forwardWithheld sends restored consumers their own copies of the events that are withheld for the sake of other
// consumers, unless a newer backup may have them under other IDs. It waits until the copies are handled, and returns how
// many it has sent. The events stay withheld.
func (c *comparer) forwardWithheld(ctx context.Context, s step, consumers []*replay.Plan) (int, error) {
	targets := make([]*target, len(consumers))
	for i, plan := range consumers {
		targets[i] = &target{Plan: plan}
		if err := targets[i].readKeyLanes(ctx); err != nil {
			return 0, err
		}
	}

	// The claims are listed at most once, and only if a consumer lacks an event.
	findNewer := sync.OnceValues(func() (newerBackups, error) { return findNewerBackups(ctx, c.in, c.startedEarly) })

	forwarded := 0
	forward := func(producer string, page []recovery.Sent) error {
		sent := newTracker(c.failed)
		for _, to := range targets {
			lacked, err := lackedBy(ctx, to.Plan, page, c.failed)
			if err != nil {
				return err
			}
			lacked = filter(lacked, func(m *reconcile.Kept) bool { return !to.Doubts(producer, m) && !to.IsBlocked(m) })
			if len(lacked) == 0 {
				continue
			}
			newer, err := findNewer()
			if err != nil {
				return err
			}
			if lacked, err = newer.safeFor(ctx, to.Comparison, lacked); err != nil {
				return err
			}
			if len(lacked) == 0 {
				continue
			}

			if err := c.failed.record(ctx); err != nil {
				return err
			}
			for _, m := range lacked {
				to.enterLane(m)
			}
			if err := to.SendUnchecked(ctx, lacked); err != nil {
				return err
			}
			forwarded += len(lacked)
			to.heldKeys = nil
			sent.targets = append(sent.targets, to)
		}
		return s.await(ctx, replayRisk, sent.poll)
	}

	for _, d := range c.in.restored {
		pages := recovery.SentFilter{Bodies: true}
		if slices.ContainsFunc(consumers, c.in.config.isSerial) || slices.ContainsFunc(consumers, (*replay.Plan).HasKeyLanes) {
			pages.Limit = 1
		}
		visit := func(page []recovery.Sent) error { return forward(d.Name, page) }
		if err := d.eachPage(ctx, d.store.Withheld(), &pages, visit); err != nil {
			return 0, err
		}
	}

	return forwarded, nil
}

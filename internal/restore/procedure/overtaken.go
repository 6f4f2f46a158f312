package procedure

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/restore/internal/times"
	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/restore/replay"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// retryWait is how long a replay waits for the retries of a failed message. It covers two retries of 5 s.
const retryWait = 15 * time.Second

// consumerEvent is an event at one consumer. The event's ID is in the form of inbox.StoredKey.
type consumerEvent struct{ database, consumer, event string }

func eventOf(c *reconcile.Comparison, m *reconcile.Kept) consumerEvent {
	return consumerEvent{c.Database, c.Consumer, inbox.StoredKey(m.EventID())}
}

// failures are the replayed messages whose handlers have failed. A message is overtaken when the replay goes on without
// it. The audit log records that, because a later success does not restore the order.
type failures struct {
	since      map[consumerEvent]time.Time // by the consumer's clock
	overtaken  map[consumerEvent]bool
	unrecorded map[consumerEvent]*reconcile.Site
}

func newFailures() failures {
	return failures{
		since:      make(map[consumerEvent]time.Time),
		overtaken:  make(map[consumerEvent]bool),
		unrecorded: make(map[consumerEvent]*reconcile.Site),
	}
}

// readFailures loads the messages that earlier runs of this recovery have overtaken.
func (r *recoverer) readFailures(ctx context.Context) error {
	r.failures = newFailures()

	all, sc, err := r.consumers(ctx)
	if err != nil {
		return err
	}
	for _, c := range all {
		events, err := c.Site.Audit.Keys(ctx, c.Names, audit.ActionOvertaken, c.Site.Restore.At)
		if err != nil {
			return c.Site.Unreachable(system.PartDatabase, err)
		}
		for _, event := range events {
			r.failures.overtaken[consumerEvent{c.Database, c.Consumer, event}] = true
		}
	}

	return sc.Err()
}

// letsPass reports whether the replay may go on after a message. It waits for retries only until the first message is
// overtaken: otherwise, each message that always fails would hold the service for retryWait.
func (f *failures) letsPass(one *replay.Plan, m *reconcile.Kept) bool {
	id := eventOf(one.Comparison, m)
	switch {
	case m.State.Accounted(), f.overtaken[id]:
		return true
	case m.FailedAt.Before(one.Site.Restore.At): // the backup's receipts do not count
		return false
	}

	return f.overtakes(id, one.Site, m.FailedAt, times.Later(m.Due, one.Clock()))
}

// overtakes gives up the wait for a failed message, unless its retry is due soon.
func (f *failures) overtakes(id consumerEvent, at *reconcile.Site, failedAt, due time.Time) bool {
	if f.since[id].IsZero() {
		f.since[id] = failedAt
	}
	if len(f.overtaken) == 0 && due.Before(f.since[id].Add(retryWait)) {
		return false
	}
	f.overtaken[id], f.unrecorded[id] = true, at

	return true
}

// recordOvertaken must succeed before anything overtakes the messages.
func (r *recoverer) recordOvertaken(ctx context.Context) error {
	for _, id := range slices.SortedFunc(maps.Keys(r.failures.unrecorded), consumerEvent.compare) {
		at := r.failures.unrecorded[id]
		action := driver.Action{Who: r.Note.Who, Why: r.Note.Why, Action: audit.ActionOvertaken, Consumer: id.consumer, Key: id.event}
		err := at.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error { at.Audit.RecordIn(q, action); return nil })
		if err != nil {
			return at.Unreachable(system.PartDatabase, err)
		}
		delete(r.failures.unrecorded, id)
	}

	return nil
}

func (e consumerEvent) compare(other consumerEvent) int {
	return slices.Compare([]string{e.database, e.consumer, e.event}, []string{other.database, other.consumer, other.event})
}

// listOvertaken reports the overtaken messages in each run, until an operator accepts them.
func (r *recoverer) listOvertaken(context.Context) error {
	if slices.Contains(r.Skip, r.step) {
		return nil
	}
	for _, d := range r.withConsumers() {
		if d.startedEarly {
			r.accept("--skip", r.step)
			r.reportf(Left, "The service of %s was running when it was held. What it handled between the restore and %s ran "+
				"before older messages, and was not compared: check that work for cancelled timers that fired, and for repeated "+
				"calls.", d.Name, times.Stamp(d.restore.At))
		}
	}

	events := make(map[string][]string) // by consumer
	for _, id := range slices.SortedFunc(maps.Keys(r.failures.overtaken), consumerEvent.compare) {
		events[id.consumer] = append(events[id.consumer], id.event)
	}
	for _, consumer := range slices.Sorted(maps.Keys(events)) {
		r.accept("--skip", r.step)
		r.reportf(Left, "%s: the replay went on without %s whose handler failed, so later messages ran first. "+
			"Check these events with %s: %s. Then: %s", consumer, advice.Plural(len(events[consumer]), "message"),
			advice.Explain.With("ID"), listed(events[consumer]), r.command("--skip", r.step))
	}

	return nil
}

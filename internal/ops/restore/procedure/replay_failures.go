package procedure

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// retryWait is how long a replay waits for the retries of a failed message. It covers two retries of 5 s.
const retryWait = 15 * time.Second

// consumerEvent is an event at one consumer. The event's ID is in the form of inbox.StoredKey.
type consumerEvent struct{ database, consumer, event string }

func eventOf(plan *replay.Plan, m *reconcile.Kept) consumerEvent {
	return consumerEvent{plan.Database, plan.Consumer, inbox.StoredKey(m.EventID())}
}

func (e consumerEvent) compare(other consumerEvent) int {
	return slices.Compare([]string{e.database, e.consumer, e.event}, []string{other.database, other.consumer, other.event})
}

// failures lists the messages of repeated work whose handlers have failed. Such a message is overtaken once the recovery
// goes on without it. The audit log records that, because a later success does not restore the order.
// The steps replay and compare add to the list, and the step overtaken prints it.
type failures struct {
	note inbox.Note

	firstFailed map[consumerEvent]time.Time
	overtaken   map[consumerEvent]bool
	// unrecorded has the overtaken messages that are not in the audit log yet, each with its database.
	unrecorded map[consumerEvent]*reconcile.Site
}

func newFailures(note inbox.Note) *failures {
	return &failures{
		note:        note,
		firstFailed: make(map[consumerEvent]time.Time),
		overtaken:   make(map[consumerEvent]bool),
		unrecorded:  make(map[consumerEvent]*reconcile.Site),
	}
}

// readFailures loads the messages that earlier runs of the command have overtaken. It fails if a database is unreachable.
func readFailures(ctx context.Context, in incident) (*failures, error) {
	scope, err := in.readSystem(ctx)
	if err != nil {
		return nil, err
	}

	f := newFailures(in.config.Note)
	for _, c := range in.restoredIn(scope) {
		events, err := c.Site.Audit.Keys(ctx, c.Names, audit.ActionOvertaken, c.Site.Restore.At)
		if err != nil {
			return nil, c.Site.Unreachable(system.PartDatabase, err)
		}
		for _, event := range events {
			f.overtaken[consumerEvent{c.Database, c.Consumer, event}] = true
		}
	}

	return f, nil
}

func (f *failures) isOvertaken(plan *replay.Plan, m *reconcile.Kept) bool {
	return f.overtaken[eventOf(plan, m)]
}

// overtakenEvents returns the overtaken messages, sorted.
func (f *failures) overtakenEvents() []consumerEvent {
	return slices.SortedFunc(maps.Keys(f.overtaken), consumerEvent.compare)
}

// goesOnAfter reports whether the recovery has finished waiting for a message. It may overtake a failed message for that.
func (f *failures) goesOnAfter(plan *replay.Plan, m *reconcile.Kept) bool {
	switch {
	case m.State.Accounted(), f.isOvertaken(plan, m):
		return true
	case m.FailedAt.Before(plan.Site.Restore.At): // it has not failed, or only before the backup
		return false
	}

	return f.overtake(eventOf(plan, m), plan.Site, m.FailedAt, times.Later(m.Due, plan.Clock()))
}

// overtake gives up the wait for a failed message, unless its retry is worth waiting for. It reports whether it has.
func (f *failures) overtake(id consumerEvent, site *reconcile.Site, failedAt, retryAt time.Time) bool {
	if f.firstFailed[id].IsZero() {
		f.firstFailed[id] = failedAt
	}
	if waitsForRetry(f.firstFailed[id], retryAt, len(f.overtaken)) {
		return false
	}

	f.overtaken[id] = true
	f.unrecorded[id] = site

	return true
}

// waitsForRetry decides whether a retry is worth waiting for. None is once a message has been overtaken: otherwise, each
// message that always fails would hold the service for retryWait.
func waitsForRetry(firstFailed, retryAt time.Time, overtaken int) bool {
	return overtaken == 0 && retryAt.Before(firstFailed.Add(retryWait))
}

// record writes the newly overtaken messages to the audit log. It must succeed before later messages are sent.
func (f *failures) record(ctx context.Context) error {
	for _, id := range slices.SortedFunc(maps.Keys(f.unrecorded), consumerEvent.compare) {
		site := f.unrecorded[id]
		err := site.Link.Outbox.Write(ctx, func(q *sqldb.Tx) error {
			site.Audit.RecordIn(q, driver.Action{
				Who: f.note.Who, Why: f.note.Why, Action: audit.ActionOvertaken, Consumer: id.consumer, Key: id.event,
			})
			return nil
		})
		if err != nil {
			return site.Unreachable(system.PartDatabase, err)
		}
		delete(f.unrecorded, id)
	}

	return nil
}

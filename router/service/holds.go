package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// holdsLanes reports whether the messages of a route have lanes that wait behind their dead letters. A consumer with
// numbers stops its groups itself.
func (a *App) holdsLanes(r route) bool {
	o := r.queue.options
	passes := o.PassDeadLetters || a.config.Router.PassDeadLetters
	if passes || o.Order != nil || a.transport.NoTable {
		return false
	}

	return a.hasLanes(r)
}

// hasLanes reports whether a rule, the application or the broker gives the messages of a route their lanes.
func (a *App) hasLanes(r route) bool {
	table := tablequeue.Of(a.broker)

	switch {
	case table == nil:
		return false
	case r.queue.lane != nil:
		return true
	case a.transport.Host != nil:
		return a.config.Lane != nil && !isNoLane(a.config.Lane)
	}

	_, needsRule := broker.As[port.KeyLaner](table.Unwrap()) // such a transport has no keys or groups of its own

	return !needsRule && port.CapabilitiesOf(table).LaneMetadata != ""
}

// holdLanes makes the lanes of routes wait behind their dead letters.
func (a *App) holdLanes(ctx context.Context, routes []route) error {
	for _, r := range routes {
		if !a.holdsLanes(r) {
			continue
		}

		queue := a.broker.Queue(r.Topic)
		err := tablequeue.Of(a.broker).Hold(ctx, queue, tablequeue.Holds{
			DeadLetterQueue: a.deadLetterQueues(queue)[0],
			Store:           letter.HoldsOf(a.letters).Store,
			Exempt:          r.queue.holdsNothing,
		})
		if err != nil {
			return fmt.Errorf("handle %q: its lanes cannot wait behind a dead letter, which they do unless you set "+
				"Options.PassDeadLetters: %w", r.Topic, err)
		}
	}

	return nil
}

// holdsNothing reports whether a lane goes on past a dead letter. One letter must not stop a whole queue. And a tombstone
// that no handler takes shows a missing declaration, which would otherwise stop every key that was ever deleted.
func (q *queue) holdsNothing(lane string, dead *message.Message) bool {
	m := viewOf(dead)
	isTombstone := letter.IsTombstone(m) && !letter.IsEmptyEvent(keyByType{queue: q}, m)

	return lane == WholeQueue || isTombstone && q.tombstones == nil
}

// openLanes starts the job that lets the held lanes of routes go on.
func (a *App) openLanes(work *jobs.Runner, routes []route) {
	table := tablequeue.Of(a.broker)
	if table == nil {
		return
	}

	kind := jobs.LeftoverHolds
	if slices.ContainsFunc(routes, a.holdsLanes) {
		kind = jobs.HeldLanes
	}

	var budget backoff.Budget
	work.Repeat(jobs.Job{Kind: kind, Heartbeats: a.heartbeats(), Step: func(ctx context.Context) jobs.Result {
		if !budget.Allows() {
			return jobs.Result{Inconclusive: true}
		}
		defer budget.Spend(time.Now())

		return jobs.Result{Err: table.OpenLanes(ctx, a.queuesOf(routes))}
	}})
}

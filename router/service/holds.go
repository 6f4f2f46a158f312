package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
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
			Exempt:          a.dispatcherOf(r.queue).holdsNothing,
		})
		if err != nil {
			return fmt.Errorf("handle %q: its lanes cannot wait behind a dead letter, which they do unless you set "+
				"Options.PassDeadLetters: %w", r.Topic, err)
		}
	}

	return nil
}

// holdsNothing reports whether a lane goes on past a dead letter. One letter must not stop a whole queue. And a tombstone or
// a type that no handler takes shows a missing declaration, which would otherwise stop every key that has such a message.
func (d *dispatcher) holdsNothing(lane string, dead *message.Message) bool {
	m := viewOf(dead)
	if lane == WholeQueue {
		return true
	}
	if letter.IsTombstone(m) && !letter.IsEmptyEvent(keyByType{queue: d.queue}, m) {
		return d.tombstones == nil
	}

	subjects := d.missingHandlers(dead)
	if len(subjects) == 0 {
		return false
	}
	other, err := d.Find(dead.Context(), subjects)

	return err == nil && other != releases.Running
}

// missingHandlers returns the subjects of a dead letter whose type has no handler in this release. A message without a
// readable type may be meant for any handler.
func (d *dispatcher) missingHandlers(dead *message.Message) []releases.Subject {
	// A CQRS handler may take types that it has not declared, so only the processor's own error shows that none did.
	if d.watermillTopics != nil && watermillcheck.IsUnknownEvent(dead.Metadata[wire.HeaderReason]) {
		if d.declared == nil {
			return []releases.Subject{releases.AnyType}
		}
		kind, _ := d.declared.typeOf(viewOf(dead))
		return []releases.Subject{releases.Type(kind)}
	}

	routed := dead.Copy() // a letter has its route under other names than a delivery
	setDefault(routed, wire.MetadataExchange, dead.Metadata[wire.HeaderExchange])
	setDefault(routed, wire.MetadataRoutingKey, dead.Metadata[wire.HeaderRoutingKey])

	kind, err := d.typeOf(viewOf(routed))
	if kind == "" || err != nil || d.find(kind) != nil {
		return nil
	}

	return []releases.Subject{releases.Type(kind), releases.AnyType}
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
	var check sqldb.IdleCheck
	work.Repeat(jobs.Job{Kind: kind, Heartbeats: a.heartbeats(), Step: func(ctx context.Context) jobs.Result {
		if !budget.Allows() {
			return jobs.Result{Inconclusive: true}
		}
		defer budget.Spend(time.Now())

		err := table.OpenLanes(ctx, &check, a.queuesOf(routes))
		return jobs.Result{Err: err, Wait: check.Rest(kind.Every)}
	}})
}

package router

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/internal/startup"
)

// prepareTable describes a registered consumer to a broker whose private queues are in the database.
func (r *Router) prepareTable(ctx context.Context, queue string, c middleware.StackConfig) error {
	table := tablequeue.Of(r.broker)
	if table == nil {
		return nil
	}
	if err := r.checkHolds(table, queue, c); err != nil {
		return err
	}

	all, err := inboxlink.Of(r.inbox).Registry.Consumers(ctx)
	if err != nil {
		return &driver.Error{Op: "start", Class: private.Of(r.inbox).Class(err), Err: err}
	}
	if err := r.checkTableOwner(ctx, all, queue); err != nil {
		return err
	}

	var row inbox.Consumer
	for _, other := range all {
		if other.Name == cmp.Or(c.Consumer, queue) {
			row = other
		}
	}

	return table.Prepare(ctx, queue, tablequeue.Consumer{
		Numbered: c.Order != nil, FormerNames: row.FormerNames, Key: c.Key, CheckCommits: r.link.CheckCommits,
		Batches:  slices.ContainsFunc(r.handlers, func(h handler) bool { return h.batch != nil && r.broker.Queue(h.topic) == queue }),
		Withheld: r.link.WithheldOnCopy,
		Recovering: func(ctx context.Context) bool {
			restore, err := r.link.Restore(ctx)
			return err == nil && restore.Phase != recovery.Done // the consumer asks again before each run
		},
	})
}

// checkHolds refuses lanes that would pass their dead letters, unless the user has declared that. Only a service has the
// table of dead letters, for which a lane waits.
func (r *Router) checkHolds(table *tablequeue.Broker, queue string, c middleware.StackConfig) error {
	hasLanes := port.CapabilitiesOf(table).LaneMetadata != "" && c.Order == nil
	if !hasLanes || r.config.PassDeadLetters || startup.PlanOf(r).HoldsLanes {
		return nil
	}

	return driver.ConfigErrorf("start", "on queue %q, the later messages of a key or group would pass its dead letter: "+
		"to let them wait, use service.OpenOn; to let them pass, set Config.PassDeadLetters", queue)
}

// checkTableOwner refuses a queue in the database that another service reads.
func (r *Router) checkTableOwner(ctx context.Context, all []inbox.Consumer, queue string) error {
	registered := wire.QueueName(tablequeue.Of(r.broker).Name(), queue)
	for _, other := range all {
		if other.Queue != registered || other.Service == private.Of(r.inbox).Service() || other.Paused() {
			continue
		}

		retired, err := inboxlink.Retired(ctx, r.inbox)
		if err != nil {
			return err
		}
		if !retired.Has(other.Name) {
			return driver.ConfigErrorf("start", "service %q reads queue %q, too, so each would take the other's retries: "+
				"give each service its own database or schema", other.Service, queue)
		}
	}

	return nil
}

// recheckTableOwners finds a service that has registered since this start read the registry.
func (r *Router) recheckTableOwners(ctx context.Context) error {
	if tablequeue.Of(r.broker) == nil {
		return nil
	}

	all, err := r.inbox.Consumers(ctx)
	if err != nil {
		return fmt.Errorf("run: %w", err)
	}
	for _, c := range r.running {
		if err := r.checkTableOwner(ctx, all, c.queue); err != nil {
			return fmt.Errorf("run: %w", err)
		}
	}

	return nil
}

package engine

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// prepareTable describes a registered consumer to a broker whose private queues are in the database.
func (e *Engine) prepareTable(ctx context.Context, c *consumer, o stack.Options) error {
	table := tablequeue.Of(e.broker)
	if table == nil {
		return nil
	}
	if err := e.checkHolds(table, c); err != nil {
		return err
	}

	all, err := inboxlink.Of(e.inbox).Registry.Consumers(ctx)
	if err != nil {
		return &driver.Error{Op: "start", Class: private.Of(e.inbox).Class(err), Err: err}
	}
	if err := e.checkTableOwner(ctx, all, c.queue); err != nil {
		return err
	}

	var row inbox.Consumer
	for _, other := range all {
		if other.Name == e.nameOf(c.queue) {
			row = other
		}
	}

	return table.Prepare(ctx, c.queue, tablequeue.Consumer{
		Numbered: o.Order != nil, FormerNames: row.FormerNames, Key: o.Key, CheckCommits: e.link.CheckCommits,
		Batches:  c.Batch != nil,
		Withheld: e.link.WithheldOnCopy,
		Recovering: func(ctx context.Context) bool {
			restore, err := e.link.Restore(ctx)
			return err == nil && restore.Phase != recovery.Done // the consumer asks again before each run
		},
	})
}

// checkHolds refuses lanes that would pass their dead letters, unless the user has declared that. Only a service has the
// table of dead letters, for which a lane waits.
func (e *Engine) checkHolds(table *tablequeue.Broker, c *consumer) error {
	hasLanes := port.CapabilitiesOf(table).LaneMetadata != "" && !e.isOrdered(c)
	if !hasLanes || e.config.PassDeadLetters || e.options.HoldsLanes {
		return nil
	}

	return driver.ConfigErrorf("start", "on queue %q, the later messages of a key or group would pass its dead letter: "+
		"to let them wait, use service.OpenOn; to let them pass, set Config.PassDeadLetters", c.queue)
}

// checkTableOwner refuses a queue in the database that another service reads.
func (e *Engine) checkTableOwner(ctx context.Context, all []inbox.Consumer, queue string) error {
	registered := wire.QueueName(tablequeue.Of(e.broker).Name(), queue)
	for _, other := range all {
		if other.Queue != registered || other.Service == private.Of(e.inbox).Service() || other.Paused() {
			continue
		}

		retired, err := inboxlink.Retired(ctx, e.inbox)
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
func (e *Engine) recheckTableOwners(ctx context.Context) error {
	if tablequeue.Of(e.broker) == nil {
		return nil
	}

	all, err := e.inbox.Consumers(ctx)
	if err != nil {
		return fmt.Errorf("run: %w", err)
	}
	for _, c := range e.consumers {
		if err := e.checkTableOwner(ctx, all, c.queue); err != nil {
			return fmt.Errorf("run: %w", err)
		}
	}

	return nil
}

package engine

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// prepareTable describes a registered consumer to a broker whose private queues are in the database.
func (e *Engine) prepareTable(ctx context.Context, c *consumer, o stack.Options) error {
	table := tablequeue.Of(e.Broker)
	if table == nil {
		return nil
	}

	all, err := inboxlink.Of(e.Inbox).Registry.Consumers(ctx)
	if err != nil {
		return &driver.Error{Op: "start", Class: private.Of(e.Inbox).Class(err), Err: err}
	}
	if err := e.checkTableOwner(ctx, all, c.queue); err != nil {
		return err
	}

	var row inbox.Consumer
	for _, other := range all {
		if other.Name == c.Name {
			row = other
		}
	}

	return table.Prepare(ctx, c.queue, tablequeue.Consumer{
		Numbered: o.Order != nil, FormerNames: row.FormerNames, Key: o.Key, CheckCommits: e.link.CheckCommits,
		Batches:     c.Batch != nil,
		Environment: e.link.CopyWatch(),
		Recovering: func(ctx context.Context) bool {
			restore, err := e.link.Restore(ctx)
			return err == nil && restore.Phase != recovery.Done // the consumer asks again before each run
		},
	})
}

// checkTableOwner refuses a queue in the database that another service reads.
func (e *Engine) checkTableOwner(ctx context.Context, all []inbox.Consumer, queue string) error {
	registered := wire.QueueName(tablequeue.Of(e.Broker).Name(), queue)
	for _, other := range all {
		if other.Queue != registered || other.Service == private.Of(e.Inbox).Service() || other.Paused() {
			continue
		}

		retired, err := inboxlink.Retired(ctx, e.Inbox)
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
	if tablequeue.Of(e.Broker) == nil {
		return nil
	}

	all, err := e.Inbox.Consumers(ctx)
	if err != nil {
		return fmt.Errorf("run: %w", err)
	}
	for _, c := range e.all() {
		if err := e.checkTableOwner(ctx, all, c.queue); err != nil {
			return fmt.Errorf("run: %w", err)
		}
	}

	return nil
}

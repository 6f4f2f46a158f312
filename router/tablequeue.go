package router

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// prepareTable describes a registered consumer to a broker whose private queues are in the database.
func (r *Router) prepareTable(ctx context.Context, queue string, c middleware.StackConfig) error {
	table := tablequeue.Of(r.broker)
	if table == nil {
		return nil
	}

	all, err := r.inbox.Consumers(ctx)
	if err != nil {
		return err
	}

	var row inbox.Consumer
	for _, other := range all {
		switch {
		case other.Name == cmp.Or(c.Consumer, queue):
			row = other
		case other.Queue == wire.QueueName(table.Name(), queue) && other.Service != r.inbox.Service() && !other.Paused():
			retired, err := inboxlink.Retired(ctx, r.inbox)
			if err != nil {
				return err
			}
			if retired.Has(other.Name) {
				continue
			}
			return driver.ConfigErrorf("start", "service %q reads queue %q, too, so each would take the other's retries: "+
				"give each service its own database or schema", other.Service, queue)
		}
	}

	return table.Prepare(ctx, queue, tablequeue.Consumer{
		Numbered: c.Order != nil, FormerNames: row.FormerNames, Key: c.Key, CheckCommits: r.link.CheckCommits,
		Batches: slices.ContainsFunc(r.handlers, func(h handler) bool { return h.batch != nil && r.broker.Queue(h.topic) == queue }),
		Recovering: func(ctx context.Context) bool {
			restore, err := r.link.Restore(ctx)
			return err == nil && restore.Phase != recovery.Done // the consumer asks again before each run
		},
	})
}

package router

import (
	"cmp"
	"context"

	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware"
)

// prepareTable describes a registered consumer to a broker whose private queues are in the database.
func (r *Router) prepareTable(ctx context.Context, queue string, c middleware.StackConfig) error {
	table, ok := r.broker.(*tablequeue.Broker)
	if !ok {
		return nil
	}

	row, _, err := r.inbox.Consumer(ctx, cmp.Or(c.Consumer, queue))
	if err != nil {
		return err
	}

	return table.Prepare(ctx, queue, tablequeue.Consumer{
		Numbered: c.Order != nil, FormerNames: row.FormerNames, Key: c.Key,
		Recovering: func(ctx context.Context) bool {
			restore, err := r.link.Restore(ctx)
			return err == nil && restore.Phase != recovery.Done // the consumer asks again before each run
		},
	})
}

package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// returnStoredRetries starts the job that gives RabbitMQ what the table still has after StoredRetries was removed. In that
// deploy, the old instances still add rows, so the job goes on until the stop.
func (a *App) returnStoredRetries(work *jobs.Runner) {
	if a.transport.RouterURL == "" {
		return
	}

	work.Go(jobs.ReturnedRetries.Name, func(context.Context) error {
		var db *sqldb.DB
		work.Repeat(jobs.Job{Kind: jobs.ReturnedRetries, Step: func(ctx context.Context) (r jobs.Result) {
			if db == nil {
				db, r.Err = queued.Open(ctx, a.pool)
			}
			if r.Err != nil {
				db = nil
				return r
			}

			r.Err = a.returnRows(ctx, db)
			if r.Err != nil && ctx.Err() == nil {
				a.config.Logger.WarnContext(ctx, "cannot move stored retries back to RabbitMQ, and will keep trying", "err", r.Err)
			}
			return r
		}})
		return nil
	})
}

// returnRows leaves the rows of a consumer whose latest start had StoredRetries: in the deploy that sets the option, they
// belong to the new instances.
func (a *App) returnRows(ctx context.Context, db *sqldb.DB) error {
	var names, consumers []string
	var queues []queued.Queue
	for _, queue := range a.queuesOf(a.routes) {
		for _, name := range append([]string{queue}, a.deadLetterQueues(queue)...) {
			names = append(names, name)
			consumers = append(consumers, cmp.Or(a.config.Router.Stack.Consumer, queue))
			queues = append(queues, queued.NewQueue(db, a.broker.Name(), name))
		}
	}

	empty, err := queued.Empty(ctx, db, queues)
	if err != nil || !slices.Contains(empty, false) {
		return err
	}
	if withheld, err := a.link.WithheldOnCopy(ctx); err != nil || withheld.LastQueued > 0 {
		return err
	}
	recorded, err := private.Of(a.inbox).Topologies(ctx)
	if err != nil {
		return err
	}

	var errs []error
	for i, name := range names {
		if empty[i] || traits.Recorded(recorded[consumers[i]]).DatabaseQueues {
			continue
		}

		moved, err := queues[i].Evict(ctx, func(r queued.Row) error { return a.returnRow(ctx, name, r) })
		if moved > 0 {
			a.config.Logger.InfoContext(ctx, "stored messages went back to their queue in RabbitMQ", "queue", name, "messages", moved)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("queue %q: %w", name, err))
		}
	}

	return errors.Join(errs...)
}

func (a *App) returnRow(ctx context.Context, queue string, r queued.Row) error {
	held := letter.Held{Metadata: r.Message.Metadata, Delivery: r.AMQP}
	ctx, metadata := held.Release(ctx, queue)
	msg := message.NewMessageWithContext(ctx, r.Message.UUID, r.Message.Payload)
	msg.Metadata = metadata

	return a.broker.ToQueues().PublishEach(ctx, queue, msg)[0]
}

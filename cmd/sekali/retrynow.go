package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
)

func (a *app) inboxRetryNow() *cobra.Command {
	c := &cobra.Command{
		Use:   "retry-now CONSUMER --why TEXT",
		Short: "End the backoff of a consumer's waiting retries",
		Long: `Makes the retries due that wait in the consumer's database. Fix the cause first: each
retry uses an attempt, and the last one makes a dead letter. It also ends the waits
that a handler asked for with RetryAfter. RabbitMQ's retry queues cannot be hurried.

It never changes timers, running retries, or Celery tasks that wait for their eta.`,
		Example: `  sekali inbox retry-now orders.stock --why "the warehouse is back"`,
		Args:    exactly("CONSUMER"),
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		note, err := a.note()
		if err != nil {
			return err
		}
		o, consumer, err := a.consumer(ctx, args[0])
		if err != nil {
			return err
		}

		s := new(system.System)
		a.addDatabase(ctx, s, o)
		backoffs, err := queues.FindBackoffs(ctx, s, o.name, consumer)
		if err != nil {
			return err
		}
		if backoffs.Count == 0 {
			return noRetryWaits(ctx, o, consumer.Name)
		}
		if err := a.ask(ctx, plural(backoffs.Count, "waiting message")+" of "+consumer.Name+" will use an attempt now"); err != nil {
			return err
		}

		due, err := backoffs.End(ctx, note)
		if err != nil {
			return err
		}
		if due == 0 {
			return failf("the retries have changed since they were shown: they are due, or have run. See %s", advice.RetriesList)
		}
		if due < backoffs.Count {
			a.stderr.Linef("sekali: left out %s that became due or ran meanwhile", plural(backoffs.Count-due, "message"))
		}

		a.out.Object(map[string]any{"inbox": o.name, "consumer": consumer.Name, "due": due}, func() {
			a.out.Linef("Due now: %s. Next: %s", plural(due, "message"), advice.Status)
		})
		return nil
	}

	return c
}

// noRetryWaits says why retry-now has changed nothing.
func noRetryWaits(ctx context.Context, o openInbox, consumer string) error {
	topologies, err := private.Of(o.box).Topologies(ctx)
	if err != nil {
		return err
	}

	t, recorded := topologies[consumer]
	if recorded && traits.Recorded(t).RetryQueues {
		return failf("no retry of %s waits in its database. RabbitMQ's retry queues have fixed delays: "+
			"to collect and redrive their messages, see %s", consumer, advice.Status)
	}

	return failf("no retry of %s waits for its backoff in its database: they may be due already, see %s",
		consumer, advice.Status)
}

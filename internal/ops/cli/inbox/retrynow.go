package inbox

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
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
		Args:    usage.Exactly("CONSUMER"),
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		note, err := a.Note()
		if err != nil {
			return err
		}
		o, consumer, err := databases.Consumer(ctx, a.App, args[0])
		if err != nil {
			return err
		}

		s := new(system.System)
		systems.AddDatabase(ctx, a.App, s, o)
		backoffs, err := queues.FindBackoffs(ctx, s, o.Name, consumer)
		if err != nil {
			return err
		}
		if backoffs.Count == 0 {
			return noRetryWaits(ctx, o, consumer.Name)
		}
		if err := a.Ask(ctx, advice.Plural(backoffs.Count, "waiting message")+" of "+consumer.Name+" will use an attempt now"); err != nil {
			return err
		}

		due, err := backoffs.End(ctx, note)
		if err != nil {
			return err
		}
		if due == 0 {
			return exit.Failf("the retries have changed since they were shown: they are due, or have run. See %s", advice.RetriesList)
		}
		if due < backoffs.Count {
			a.Stderr.Linef("sekali: left out %s that became due or ran meanwhile", advice.Plural(backoffs.Count-due, "message"))
		}

		a.Out.Object(map[string]any{"inbox": o.Name, "consumer": consumer.Name, "due": due}, func() {
			a.Out.Linef("Due now: %s. Next: %s", advice.Plural(due, "message"), advice.Status)
		})
		return nil
	}

	return c
}

// noRetryWaits says why retry-now has changed nothing.
func noRetryWaits(ctx context.Context, o databases.Inbox, consumer string) error {
	topologies, err := private.Of(o.Box).Topologies(ctx)
	if err != nil {
		return err
	}

	t, recorded := topologies[consumer]
	if recorded && traits.Recorded(t).RetryQueues {
		return exit.Failf("no retry of %s waits in its database. RabbitMQ's retry queues have fixed delays: "+
			"to collect and redrive their messages, see %s", consumer, advice.Status)
	}

	return exit.Failf("no retry of %s waits for its backoff in its database: they may be due already, see %s",
		consumer, advice.Status)
}

package dlq

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/collecting"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/collect"
)

func (a *app) dlqCollect() *cobra.Command {
	var untilEmpty, allowLoss bool
	var diedIn string
	c := &cobra.Command{
		Use:   "collect DLQ...",
		Short: "Move dead letters from their queues into the table",
		Long: `Takes dead letters out of their queues and stores them, with every property, header
type and byte. It acknowledges each one after its row is committed. It runs until
you interrupt it, or with --until-empty until the queues are empty. Several can run
at once. On ActiveMQ and Artemis, --until-empty also ends when no message comes within
--timeout. On Kafka, it collects only from <DLQ>.unstorable. For a service,
it also takes the letters that wait in its database.

The letters go into the table of --db, or else into their consumer's table. They get
their ids in the order of the queue, and a redrive sends them in that order. If --db is
an empty database or a new SQLite file, and you give no inbox, it creates the tables.

Collecting empties these queues, so alarms on their depth no longer fire: use "sekali dlq count
--fail-over N" instead. If the database refuses a letter, it goes to
<DLQ>.unstorable. Without such a queue, it stays. Collect from that queue when the
cause is fixed.

It refuses a queue that a consumer reads. If neither a message nor the name of its queue
shows that it is a dead letter, it asks; in a script, it stops and leaves the message, unless you
give --died-in or --yes.

You can also collect from a retry queue, such as orders.stock.retry.10m. This ends the
automatic retries of its messages: they wait as dead letters until you redrive them.
It asks first, with their number; a script needs --yes.

It never sends a letter back, and never runs a handler.`,
		Example: `  sekali dlq collect orders.stock.dlq --until-empty
  sekali dlq collect orders.stock.dlq orders.mail.dlq
  sekali dlq collect orders.dead --until-empty --db letters.db --amqp amqp://rabbit/`,
		Args: usage.AtLeast("DLQ"),
	}
	c.Flags().BoolVar(&untilEmpty, "until-empty", false, "end when the queues are empty")
	c.Flags().StringVar(&diedIn, "died-in", "", "the `queue` that letters died in, if they do not say so; defaults to the DLQ's name without .dlq")
	c.Flags().BoolVar(&allowLoss, "allow-loss-on-crash", false, "accept a database that can lose its last commits in a crash, and letters with them")
	c.RunE = func(c *cobra.Command, queues []string) error {
		if err := collecting.MigrateEmptyDatabase(c.Context(), a.App); err != nil {
			return err
		}
		l, err := databases.OpenLettersWith(c.Context(), a.App, allowLoss)
		if err != nil {
			return err
		}
		b, err := brokers.Connect(c.Context(), a.App)
		if err != nil {
			return err
		}
		slices.Sort(queues)
		queues = slices.Compact(queues)
		sources, err := collecting.ConfirmCollect(c.Context(), a.App, l, b, queues, diedIn)
		if err != nil {
			return err
		}
		tables, err := collecting.Collecting(c.Context(), a.App, l, b, queues, diedIn)
		if err != nil {
			return err
		}
		if !untilEmpty {
			a.Stderr.Linef("sekali: running until it is interrupted (Ctrl-C)")
		}
		all := make([]*collecting.Collector, len(queues))
		errs := make([]error, len(queues))
		show, end := a.Stderr.Progress("letters collected")
		ctx, stop := context.WithCancel(c.Context())
		defer stop()
		asked := &collecting.Consent{App: a.App, HideProgress: end, Stop: stop}
		var total atomic.Int64
		var running sync.WaitGroup
		for i, queue := range queues {
			all[i] = &collecting.Collector{Collector: collect.Collector{Queue: queue, UntilEmpty: untilEmpty}, From: sources[i].Broker}
			all[i].Stored = func() { show(total.Add(1), 0) }
			all[i].Store = letter.CollectorOf(tables[i])(letter.Collecting{
				Queue: diedIn, Unstorable: views.CountedTopics{Publisher: sources[i].Unstorable, Sent: &all[i].Aside},
				Merged:     func() { all[i].Merged.Add(1) },
				Confirm:    func(queue string) bool { return asked.Given(ctx, queue) },
				Concurrent: true,
				Hurried:    untilEmpty,
			})
			running.Go(func() { errs[i] = collecting.Collect(ctx, sources[i].Broker, &all[i].Collector) })
		}
		running.Wait()
		end()
		if n := total.Load(); asked.Refusal != nil && n > 0 {
			return exit.Leftf("collected %s, then stopped at a message without a sign of death, which stays in its queue: "+
				"if that is no work queue, give --yes", advice.Plural(n, "letter"))
		}
		if asked.Refusal != nil {
			return asked.Refusal
		}
		if err := errors.Join(errs...); err != nil && c.Context().Err() == nil {
			return err
		}
		return collecting.Collected(c.Context(), a.App, b, all)
	}
	return c
}

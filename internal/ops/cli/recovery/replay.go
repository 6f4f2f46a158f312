package recovery

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
)

const replayLong = `Resends messages that producers have kept (KeepSent) to a consumer that has no record of them: to its queue only, and
in the order of sending. Without a name, it does so for all consumers, or for those of --in.
Messages that may still be queued are sent, too, because the consumer recognises copies.
It never sends expired ones. With --since, it fills a new consumer with history.

The messages go through the consumer's own outbox, so its service sends them, on any broker.
Only a consumer without KeepSent needs --topic, and the URL of RabbitMQ or ActiveMQ. The replay waits while
it is 5,000 messages ahead of the consumer.

It checks all consumers first, and refuses what could double an effect:
  messages whose claims may be purged   begin later with --since, or --force
  messages handled without KeepSent     --intact, or --force
  a service that makes calls            --intact, or sekali recover

--intact declares that the consumer's database was not restored, as when only the broker
has lost its queues. After a restore, use sekali recover, which also replays.

Interrupt it at any time. To resume it, run it again.`

func (a *app) replayCommand() *cobra.Command {
	var sel selection
	var config replay.Config
	var rate int
	c := &cobra.Command{
		Use:   "replay [CONSUMER] --why TEXT",
		Short: "Send a consumer the kept messages that it does not have",
		Long:  replayLong,
		Example: `  sekali replay --dry-run
  sekali replay --intact --why "the broker lost its queues"
  sekali replay orders.placed_search --since "7d ago" --why "a new consumer"`,
		Args: atMostConsumer,
		RunE: func(c *cobra.Command, args []string) (err error) {
			if err := sel.read(a, args); err != nil {
				return err
			}
			if config.Rate = float64(rate); rate < 0 {
				return exit.Usagef("--rate must not be negative")
			}
			if !config.DryRun {
				if config.Note, err = a.Note(); err != nil {
					return err
				}
			}
			return a.replay(c.Context(), sel.Selection, config)
		},
	}

	sel.register(c)
	fs := c.Flags()
	fs.BoolVar(&config.DryRun, "dry-run", false, "check and count, and send nothing")
	fs.IntVar(&rate, "rate", 0, "messages a second; 0 means as fast as the consumer takes them")
	fs.BoolVar(&config.OnlyMissing, "only-missing", false, "leave out messages that may still be queued")
	fs.BoolVar(&config.Intact, "intact", false, "the consumers' databases were not restored")
	fs.BoolVar(&config.Force, "force", false, "replay although claims may be purged; only if the handlers publish nothing, or choose their own event IDs")

	return c
}

func (a *app) replay(ctx context.Context, sel reconcile.Selection, config replay.Config) error {
	system, b, err := a.wholeSystem(ctx)
	if err != nil {
		return err
	}
	sel.Database, sel.From = databases.FirstNames(a.App, sel.Database)[0], databases.FirstNames(a.App, sel.From...)
	if b.SendsCopies() {
		config.Queues = b.Port.ToQueues()
	}

	show, end := func(int64, int64) {}, func() {}
	config.Confirm = func(plan replay.Replayed) error {
		planned, _ := plan.Total()
		if err := a.Sure(ctx, planned, sel.Consumer == "" && sel.Database == "", "This replays "+advice.Plural(planned, "message")); err != nil {
			return err
		}
		show, end = a.Stderr.Progress("messages")
		return nil
	}
	var said string
	config.Progress = func(p replay.Progress) {
		if show(p.Sent, p.Total); p.Waiting != nil && p.Waiting.String() != said {
			a.Stderr.Linef("sekali: waiting: %s", p.Waiting)
		}
		said = p.Waiting.String()
	}

	r, err := replay.Run(ctx, system, sel, config)
	end()
	planned, replayed := r.Total()
	if _, exits := errors.AsType[*exit.Error](err); exits || errors.Is(err, replay.ErrRefused) {
		return err
	}
	a.printReplayed(r, config.DryRun)

	switch {
	case ctx.Err() != nil && err != nil:
		return exit.Leftf("interrupted after %d of %d: to resume, run the same command again", replayed, planned)
	case err != nil && planned > 0:
		return exit.Failf("%w; %d of %d were sent: to resume, run the same command again", err, replayed, planned)
	case err != nil:
		return err
	}

	return a.replayed(r, config)
}

func (a *app) printReplayed(r replay.Replayed, dryRun bool) {
	for _, c := range r.Consumers {
		summary := fmt.Sprintf("replayed %s, %d of them missing", advice.Plural(c.Replayed, "message"), min(c.Missing, c.Replayed))
		switch {
		case c.Planned == 0:
			summary = "nothing to replay: " + tallyText(c.Compared)
		case dryRun:
			summary = fmt.Sprintf("would replay %d: %s", c.Planned, tallyText(c.Compared))
		}

		a.Out.Object(c, func() {
			if c.Replayed > 0 {
				c.Queued, c.Unnamed = 0, 0 // that is out of date
			}
			if a.printCompared(c.Compared, summary, false); c.Planned > 0 && c.Stopped != "" {
				a.Out.Linef("  they wait until the consumer runs, and %s", c.Stopped)
			}
		})
	}
	a.printProducers(r.Producers)
	databases.WarnUnknown(a.App, r.Unknown)
}

// replayed returns the exit status of a replay that has ended by itself.
func (a *app) replayed(r replay.Replayed, config replay.Config) error {
	if r.AllRetired {
		a.Stderr.Linef("sekali: all consumers are retired, so there is nothing to replay")
		return nil
	}

	compared := false
	for _, c := range r.Consumers {
		if compared = compared || c.NotCompared == nil; config.OnlyMissing && c.Unnamed > 0 {
			return exit.Leftf("%s lacks messages that cannot be named, see above: replay without --only-missing", c.Consumer)
		}
	}
	if !compared {
		return exit.Failf("no consumer was compared: give the consumers' databases, and set KeepSent in their services")
	}

	return nil
}

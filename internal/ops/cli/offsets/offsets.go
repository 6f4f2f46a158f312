// Package offsets has the commands for the positions of consumers in a log.
package offsets

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali offsets".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).offsetsCommand() }

func (a *app) offsetsCommand() *cobra.Command {
	return usage.Group("offsets", "Kafka: positions, and stopped partitions",
		`A consumer of Kafka keeps its position in each partition in its database. If
Kafka no longer matches a position, as after deleted records or a restore, the partition
stops until you decide: "list" says why, and "accept" lets it go on. Only "set" needs a
connection to Kafka.`,
		"  sekali offsets list",
		a.offsetsList(), a.offsetsAccept(), a.offsetsSet(), a.offsetsHandBack(), a.offsetsTakeOver())
}

func (a *app) offsetsList() *cobra.Command {
	c := &cobra.Command{
		Use:   "list",
		Short: "How far each consumer has read each partition",
		Long: `Lists the next offset of each partition, and why a partition is stopped. A position
is a few seconds old. It never changes anything.`,
		Example: "  sekali offsets list",
		Args:    usage.NoOperands,
	}
	c.RunE = func(c *cobra.Command, _ []string) error {
		inboxes, err := databases.Inboxes(c.Context(), a.App)
		if err != nil {
			return err
		}

		var stops []queues.Stop
		table := a.Out.Table("INBOX", "CONSUMER", "PARTITION", "NEXT", "STOPPED")
		for _, o := range inboxes {
			_, all, err := a.partitions(c.Context(), o)
			if err != nil {
				return err
			}
			for _, p := range all {
				table.Row(views.NewPartitionOut(p), o.Name, p.Consumer.Name, p.Partition, p.Next, cmp.Or(p.Stopped, "-"))
				table.Notef("%s", p.Problem())
			}
			stops = append(stops, queues.StopsOf(all)...)
		}
		table.End("No consumer has a position: only consumers of Kafka do, once they have begun to read.")

		for _, stop := range stops {
			for _, choice := range stop.Choices() {
				a.Out.Wrap("", report.PrintableText(choice))
			}
		}
		return nil
	}

	return c
}

func (a *app) offsetsAccept() *cobra.Command {
	c := &cobra.Command{
		Use:   "accept CONSUMER REASON --why TEXT",
		Short: "Let stopped partitions go on with what Kafka has",
		Long: `Moves the consumer's partitions that are stopped for REASON:
  group-ahead      to the group's offset; it never handles the records between
  old-group-moved  to the old group's offset, if that is ahead
  records-deleted  to the oldest record that is left
  beyond-end       back to where the log ended when the partition stopped
  topic-recreated  to the oldest record of the new topic

This cannot be undone. After a restore of the database, run sekali recover instead.
A running service goes on within seconds.`,
		Example: `  sekali offsets accept orders.stock records-deleted --why "they were resent"`,
		Args:    usage.Exactly("CONSUMER", "REASON"),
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
		d, all, err := a.partitions(ctx, o)
		if err != nil {
			return err
		}

		stops := queues.StopsOf(slices.DeleteFunc(all, func(p queues.Partition) bool {
			return p.Consumer.Name != consumer.Name || string(p.Stopped) != args[1]
		}))
		if len(stops) == 0 {
			return exit.Failf("no partition of %s is stopped for %q: see %s", consumer.Name, args[1], advice.OffsetsList)
		}
		if stops[0][0].Stopped == offsets.HandedBack {
			return exit.Failf("%s", stops[0].Advice())
		}

		var changes []string
		for _, p := range stops[0] {
			changes = append(changes, p.Acceptance())
		}
		if err := a.Confirm(ctx, strings.Join(changes, ", and ")+". This cannot be undone"); err != nil {
			return err
		}
		if err := stops[0].Accept(ctx, d, note); err != nil {
			return err
		}

		for _, p := range stops[0] {
			p.Position, _ = p.Adopt()
			p.Updated = time.Time{}
			a.Out.Object(views.NewPartitionOut(p), func() {
				a.Out.Linef("Accepted: partition %d of topic %q goes on at offset %d.", p.Partition, p.Topic, p.Next)
			})
		}
		a.Out.Linef("Next: %s", advice.Status)
		return nil
	}

	return c
}

func (a *app) partitions(ctx context.Context, o databases.Inbox) (system.Database, []queues.Partition, error) {
	s := new(system.System)
	systems.AddDatabase(ctx, a.App, s, o)
	for _, u := range s.Unknown {
		if u.About(system.PartOutbox, o.Name) {
			return system.Database{}, nil, u
		}
	}
	all, err := queues.Partitions(ctx, s.Databases[0])

	return s.Databases[0], all, o.Source.Explain(err)
}

func (a *app) offsetsHandBack() *cobra.Command {
	return &cobra.Command{
		Use:   "hand-back CONSUMER --why TEXT",
		Short: "Stop at exact offsets, to roll back to a program without Sekali",
		Long: `Asks the running service to finish all records that it may have started, to
commit those offsets, and to leave its group. It never drops a retry or a dead
letter: finish them, and start the old program only when sekali status says
"handed back, and nothing is left".

This lasts through restarts, until sekali offsets take-over.`,
		Example: `  sekali offsets hand-back orders.stock --why "rollback"`,
		Args:    usage.Exactly("CONSUMER"),
		RunE:    func(c *cobra.Command, args []string) error { return a.setHandBack(c.Context(), args[0], true) },
	}
}

func (a *app) offsetsTakeOver() *cobra.Command {
	return &cobra.Command{
		Use:   "take-over CONSUMER --why TEXT",
		Short: "Read again after a hand-back",
		Long: `Ends or cancels a hand-back, the return of a topic to a program without Sekali. The service waits until the old program has left
the group, and goes on at the group's offsets. So you can run this before the
deploy. It never moves a position back. The first take-over needs no command.`,
		Example: `  sekali offsets take-over orders.stock --why "second attempt"`,
		Args:    usage.Exactly("CONSUMER"),
		RunE:    func(c *cobra.Command, args []string) error { return a.setHandBack(c.Context(), args[0], false) },
	}
}

// HandBackOut is an operator's request in JSON.
type HandBackOut struct {
	Inbox     string `json:"inbox"`
	Consumer  string `json:"consumer"`
	HandsBack bool   `json:"hands_back"`
}

func (a *app) setHandBack(ctx context.Context, name string, on bool) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	o, consumer, err := databases.Consumer(ctx, a.App, name)
	if err != nil {
		return err
	}
	d, all, err := a.partitions(ctx, o)
	if err != nil {
		return err
	}
	changed, err := queues.SetHandBack(ctx, d, all, consumer.Name, on, note)
	if err != nil {
		return err
	}

	a.Out.Object(HandBackOut{o.Name, consumer.Name, on}, func() {
		switch {
		case changed && on:
			a.Out.Linef("Requested: %s stops reading. Do not start the old consumer yet.", consumer.Name)
		case changed:
			a.Out.Linef("Requested: %s reads again when the old consumer has left.", consumer.Name)
		case on:
			a.Out.Linef("The hand-back of %s was requested before.", consumer.Name)
		default:
			a.Out.Linef("%s has no hand-back to end.", consumer.Name)
		}
	})
	if consumer.Paused() {
		a.Out.Linef("It is paused, so it finishes no record: %s", advice.Resume.With(consumer.Name).Why())
	}
	a.Out.Linef("Next: %s", advice.Status)

	return nil
}

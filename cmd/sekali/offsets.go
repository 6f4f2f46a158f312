package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

func (a *app) offsetsCommand() *cobra.Command {
	return group("offsets", "Kafka: positions, and stopped partitions",
		`A consumer of Kafka keeps its position in each partition in its database. If
Kafka no longer matches a position, as after deleted records or a restore, the partition
stops until you decide: "list" says why, and "accept" lets it go on. Only "set" needs a
connection to Kafka.`,
		"  sekali offsets list",
		a.offsetsList(), a.offsetsAccept(), a.offsetsSet(), a.offsetsHandBack(), a.offsetsTakeOver())
}

// partitionOut is a position in JSON.
type partitionOut struct {
	Inbox     string         `json:"inbox"`
	Consumer  string         `json:"consumer"`
	Topic     string         `json:"topic"`
	Partition int32          `json:"partition"`
	Next      int64          `json:"next_offset"`
	Updated   time.Time      `json:"updated,omitzero"`
	Stopped   offsets.Reason `json:"stopped,omitempty"`
	Why       string         `json:"why,omitempty"`
}

func newPartitionOut(p queues.Partition) partitionOut {
	return partitionOut{p.Database, p.Consumer.Name, p.Topic, p.Partition, p.Next, p.Updated, p.Stopped, p.Problem()}
}

func (a *app) offsetsList() *cobra.Command {
	c := &cobra.Command{
		Use:   "list",
		Short: "How far each consumer has read each partition",
		Long: `Lists the next offset of each partition, and why a partition is stopped. A position
is a few seconds old. It never changes anything.`,
		Example: "  sekali offsets list",
		Args:    noOperands,
	}
	c.RunE = func(c *cobra.Command, _ []string) error {
		inboxes, err := a.inboxes(c.Context())
		if err != nil {
			return err
		}

		var stops []queues.Stop
		table := a.out.Table("INBOX", "CONSUMER", "PARTITION", "NEXT", "STOPPED")
		for _, o := range inboxes {
			_, all, err := a.partitions(c.Context(), o)
			if err != nil {
				return err
			}
			for _, p := range all {
				table.Row(newPartitionOut(p), o.name, p.Consumer.Name, p.Partition, p.Next, cmp.Or(p.Stopped, "-"))
				table.Notef("%s", p.Problem())
			}
			stops = append(stops, queues.StopsOf(all)...)
		}
		table.End("No consumer has a position: only consumers of Kafka do, once they have begun to read.")

		for _, stop := range stops {
			for _, choice := range stop.Choices() {
				a.out.Wrap("", report.PrintableText(choice))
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
		Args:    exactly("CONSUMER", "REASON"),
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
		d, all, err := a.partitions(ctx, o)
		if err != nil {
			return err
		}

		stops := queues.StopsOf(slices.DeleteFunc(all, func(p queues.Partition) bool {
			return p.Consumer.Name != consumer.Name || string(p.Stopped) != args[1]
		}))
		if len(stops) == 0 {
			return failf("no partition of %s is stopped for %q: see %s", consumer.Name, args[1], advice.OffsetsList)
		}
		if stops[0][0].Stopped == offsets.HandedBack {
			return failf("%s", stops[0].Advice())
		}

		var changes []string
		for _, p := range stops[0] {
			changes = append(changes, p.Acceptance())
		}
		if err := a.confirm(ctx, strings.Join(changes, ", and ")+". This cannot be undone"); err != nil {
			return err
		}
		if err := stops[0].Accept(ctx, d, note); err != nil {
			return err
		}

		for _, p := range stops[0] {
			p.Position, _ = p.Adopt()
			p.Updated = time.Time{}
			a.out.Object(newPartitionOut(p), func() {
				a.out.Linef("Accepted: partition %d of topic %q goes on at offset %d.", p.Partition, p.Topic, p.Next)
			})
		}
		a.out.Linef("Next: %s", advice.Status)
		return nil
	}

	return c
}

func (a *app) partitions(ctx context.Context, o openInbox) (system.Database, []queues.Partition, error) {
	s := new(system.System)
	a.addDatabase(ctx, s, o)
	for _, u := range s.Unknown {
		if u.About(system.PartOutbox, o.name) {
			return system.Database{}, nil, u
		}
	}
	all, err := queues.Partitions(ctx, s.Databases[0])

	return s.Databases[0], all, o.source.Explain(err)
}

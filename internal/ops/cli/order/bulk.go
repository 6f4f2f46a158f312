package order

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/gaps"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) orderRelease() *cobra.Command {
	var dryRun bool
	sel := gaps.Selection{MinAge: groups.ShortGap}
	c := &cobra.Command{
		Use:   "release CONSUMER --why TEXT",
		Short: "Give up the missing numbers of all groups of a consumer",
		Long: `Lets each waiting group continue with its held messages, and passes the numbers
of discarded letters. It cannot be undone: a message that comes after all
becomes a dead letter. With several gaps, it waits for the consumer to catch up.

It never passes a number whose message is an open dead letter, is in the outbox
of a given database, or is kept and newer than the consumer's horizon. It lists
those groups, with what to do. Gaps that open while it asks stay, too.
Name the producers' databases and the broker, so that it can look there.

With --stopped, it resumes each stopped group at the first of its dead letters.
Redrive these afterwards: they are applied once, and in order.

It exits with status 0 if no group is left waiting, and otherwise with 3.`,
		Example: `  sekali order release orders.stock --dry-run
  sekali order release orders.stock --why "lost in the restore of the shop"`,
		Args: usage.Exactly("CONSUMER"),
	}
	fs := c.Flags()
	fs.BoolVar(&dryRun, "dry-run", false, "print what would be done, and change nothing")
	fs.BoolVar(&sel.Stopped, "stopped", false, "also resume stopped groups")
	fs.BoolVar(&sel.Anyway, "anyway", false, "also pass numbers that may still come, such as from a retry queue")
	fs.Var((*usage.Duration)(&sel.MinAge), "older-than", "leave groups that have waited for less than this `duration`")

	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		s, note, err := a.bulkSystem(ctx, dryRun)
		if err != nil {
			return err
		}
		o, consumer, err := databases.Consumer(ctx, a.App, args[0])
		if err != nil {
			return err
		}
		sel.Database, sel.Consumer = o.Name, consumer.Name

		done, err := gaps.Release(ctx, s, sel, true, note)
		if n, _ := done.Total(); err == nil && !dryRun {
			if err := a.Final(ctx, n, false, "This moves "+advice.Plural(n, "group")+" of "+sel.Consumer); err != nil {
				return err
			}
			sel.Shown = done.Planned
			done, err = gaps.Release(ctx, s, sel, false, note)
		}
		if err == nil || len(done.Consumers) > 0 {
			a.printReleased(done, sel)
		}
		if _, left := done.Total(); err == nil && left > 0 {
			return exit.Leftf("some groups still wait, see above")
		}
		return err
	}

	return c
}

// bulkSystem has all databases, and the broker if one is named.
func (a *app) bulkSystem(ctx context.Context, dryRun bool) (s *system.System, note inbox.Note, err error) {
	if !dryRun {
		if note, err = a.Note(); err != nil {
			return nil, note, err
		}
	}
	if _, err := databases.Sources(a.App); err != nil {
		return nil, note, err
	}
	a.Tolerant = true // of producers without an inbox
	l, err := databases.LettersIfAny(ctx, a.App)
	if err != nil {
		return nil, note, err
	}

	s = systems.Open(ctx, a.App, l)
	systems.AddProducers(ctx, a.App, s)
	for _, u := range a.Unreachable {
		if s.Lacks(u.Kind, u.Name) {
			return nil, note, u
		}
	}

	if err := systems.AddBroker(ctx, a.App, s); err != nil {
		s.AddUnknown(system.TheBroker, "", err)
	}

	return s, note, nil
}

const brokerUnasked = "sekali: warning: the queues of %s were not looked at: name the broker with --broker"

func (a *app) printReleased(done gaps.Released, sel gaps.Selection) {
	c := gaps.ReleasedGroups{Database: sel.Database, Consumer: sel.Consumer}
	if len(done.Consumers) > 0 {
		if c = done.Consumers[0]; !c.Asked {
			a.Stderr.Linef(brokerUnasked, report.Printable(c.Consumer))
		}
	}

	a.Out.Object(struct {
		gaps.ReleasedGroups
		DryRun bool `json:"dry_run"`
	}{c, done.DryRun}, func() {
		released, resumed := "Released", "Resumed"
		if done.DryRun {
			a.Out.Linef("Dry run: nothing is changed.")
			released, resumed = "Would release", "Would resume"
		}
		a.Out.Linef("%s %s of %s, giving up %s.", released, advice.Plural(c.Groups, "group"), report.Printable(c.Consumer), advice.Plural(c.Numbers, "number"))
		if c.Resumed > 0 {
			a.Out.Linef("%s %s. Next: %s",
				resumed, advice.Plural(c.Resumed, "stopped group"), advice.DLQRedrive.Flag("--consumer", c.Consumer).Why())
		}

		for _, left := range c.Left {
			text := left.Advice()
			if left.Doubt {
				text = advice.Textf("%s (--anyway passes it)", text)
			}
			a.Out.Wrap("Left: ", report.PrintableText(text))
		}
	})
}

func (a *app) orderAdvance() *cobra.Command {
	var dryRun bool
	var streams, consumers []string
	c := &cobra.Command{
		Use:   "advance PRODUCER --why TEXT",
		Short: "Raise the counters of a restored producer",
		Long: `After a restore from a backup, a producer of ordered messages would reuse sequence
numbers that its consumers have seen. This
raises each of its counters to the highest number that is applied, skipped,
held, delayed or a dead letter in any given database. It never lowers one, and
can be repeated. It needs no KeepSent.

PRODUCER is the name of its database, as given to --inbox. Give the databases
of all consumers, too. Run it while the producer is stopped, after the queues
have drained.

It exits with status 3 if it finds no ordered consumer, if it has left out groups
that may be the producer's, or if their queues still have messages. It exits
with 1 if a database is unreachable.`,
		Example: `  sekali order advance shop --dry-run
  sekali order advance shop --stream orders --why "restored from the backup of 03:00"`,
		Args: usage.Exactly("PRODUCER"),
	}
	fs := c.Flags()
	fs.BoolVar(&dryRun, "dry-run", false, "print what would be done, and change nothing")
	fs.StringArrayVar(&streams, "stream", nil, "the `name` of a stream or topic of the producer that was not found; repeatable")
	fs.StringArrayVar(&consumers, "consumer", nil, "the `name` of a consumer whose groups belong to --stream, if they do not record their stream; repeatable")

	c.RunE = func(c *cobra.Command, args []string) error {
		if len(consumers) > 0 && len(streams) != 1 {
			return exit.Usagef("--consumer needs exactly one --stream")
		}
		var declared []groups.Stream
		for _, name := range streams {
			declared = append(declared, groups.Stream{Name: name})
		}
		for _, name := range consumers {
			declared = append(declared, groups.Stream{Name: streams[0], Consumer: name})
		}

		s, note, err := a.bulkSystem(c.Context(), dryRun)
		if err != nil {
			return err
		}
		done, err := groups.AdvanceCounters(c.Context(), s, databases.FirstNames(a.App, args[0])[0], dryRun, note, declared...)
		if err != nil {
			return err
		}

		return a.printAdvanced(done)
	}

	return c
}

func (a *app) printAdvanced(done groups.Advanced) error {
	var left []advice.Text
	for _, u := range done.Unmapped {
		left = append(left, u.Advice())
	}
	for _, r := range done.Readers {
		if r.Pending != nil {
			left = append(left, advice.Textf("%s has %s, and advance again", r.Consumer, r.Pending))
		} else if !r.Asked {
			a.Stderr.Linef(brokerUnasked, report.Printable(r.Consumer))
		}
	}

	a.Out.Object(done, func() {
		text := "Raised"
		if done.DryRun {
			a.Out.Linef("Dry run: nothing is changed.")
			text = "Would raise"
		}
		text = fmt.Sprintf("%s %s of %s", text, advice.Plural(done.Raised, "counter"), done.Producer)
		if len(done.Streams) > 0 {
			text += ", in " + strings.Join(done.Streams, ", ")
		}
		a.Out.Linef("%s.", report.Printable(text))

		for _, text := range left {
			a.Out.Wrap("Left: ", report.PrintableText(text))
		}
	})

	switch databases.WarnUnknown(a.App, done.Unknown); {
	case len(done.Unknown) > 0:
		return exit.Failf("some numbers were not seen: keep the producer stopped, and run this again when all is reachable")
	case len(left) > 0:
		return exit.Leftf("some counters may still be behind, see above")
	case len(done.Readers) == 0:
		return exit.Leftf("no ordered consumer of %s is in the given databases: name theirs with --inbox", done.Producer)
	}

	return nil
}

// Package order has the commands for ordered groups of messages and their gaps.
package order

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/order"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali order".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).orderCommand() }

func (a *app) orderCommand() *cobra.Command {
	return usage.Group("order", "Message ordering: groups that wait for a missing number",
		`An ordered consumer holds the messages of a group until all lower numbers are
processed. If the missing message is a dead letter, redrive it: the rest follows.
If it will never come, skip its number, or release all groups of the consumer.`,
		"  sekali order list",
		a.orderList(), a.orderSkip(), a.orderStart(), a.orderRelease(), a.orderAdvance())
}

func (a *app) orderList() *cobra.Command {
	var f orderview.Filter
	c := &cobra.Command{
		Use:   "list",
		Short: "Which groups wait, for which number and since when",
		Long: `Lists the groups that hold messages, the oldest first. To find one group, or the
group that holds a message, use sekali explain. It never changes anything.`,
		Example: "  sekali order list --consumer orders.stock",
		Args:    usage.NoOperands,
	}
	c.Flags().StringVar(&f.Consumer, "consumer", "", "only the groups of the consumer with this `name`")
	c.Flags().IntVar(&f.Limit, "limit", 50, "how many to list of each inbox")

	c.RunE = func(c *cobra.Command, _ []string) error {
		if f.Limit < 1 {
			return exit.Usagef("--limit is %d: must be positive", f.Limit)
		}
		f.Consumer = databases.ConsumerName(c.Context(), a.App, f.Consumer)
		gaps, err := views.Gaps(c.Context(), a.App, f)
		if err == nil && len(gaps) == 0 && f.Consumer != "" {
			a.Out.Linef("No group of %s holds a message.", report.Printable(f.Consumer))
		} else if err == nil {
			views.PrintGaps(a.App, gaps, func(g groups.Gap) any { return g })
		}
		return err
	}

	return c
}

func (a *app) orderSkip() *cobra.Command {
	return a.moveGroup(&cobra.Command{
		Use:   "skip CONSUMER GROUP NUMBER --why TEXT",
		Short: "Give up the number that a group waits for",
		Long: `Lets a group continue without the message that it waits for. It cannot be undone:
if that message comes after all, it becomes a dead letter. It never skips another
number than the awaited one, and deletes no message.

It refuses while the message is an open dead letter, or the broker (--broker) has
uncollected ones. If the message may wait for a retry, it asks, and a script needs --yes.`,
		Example: `  sekali order skip orders.stock order-4711 2 --why "never published, ticket 881"`,
	}, "after")
}

func (a *app) orderStart() *cobra.Command {
	return a.moveGroup(&cobra.Command{
		Use:   "start CONSUMER GROUP NUMBER --why TEXT",
		Short: "Set the next number of a group, giving up all before it",
		Long: `Sets the number that a group handles next, as for a new consumer that never got the
group's earlier messages. It cannot be undone: lower numbers become dead letters if they come. It never
moves a group past a held message, and refuses and asks as sekali order skip does.

It also resumes a group that was stopped, because it got the numbers of two counters,
one number twice, or a 0 after a 1. Only such a group can move back.`,
		Example: `  sekali order start orders.stock order-4711 8 --why "1 to 7 were imported"`,
	}, "at")
}

// moveGroup completes a command that lets a group continue "at" or "after" a number.
func (a *app) moveGroup(c *cobra.Command, where string) *cobra.Command {
	c.Args = usage.Exactly("CONSUMER", "GROUP", "NUMBER")
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx, name := c.Context(), args[1]
		number, err := strconv.ParseInt(input.Clean(args[2]), 10, 64)
		if err != nil || number < 0 {
			return exit.Usagef("%q is not a number of a message: they count from 1, or from 0", args[2])
		}
		note, err := a.Note()
		if err != nil {
			return err
		}

		o, consumer, err := databases.Consumer(ctx, a.App, args[0])
		if err != nil {
			return err
		}
		store, err := o.Ordering(ctx)
		if err != nil {
			return err
		}
		if store == nil {
			return exit.Failf("inbox %s has no tables for ordering: %s",
				o.Name, advice.Migrate.Flags("--apply"))
		}

		gap := groups.Gap{Database: o.Name, Consumer: consumer.Name, Group: name, FirstHeld: number}
		move := groups.Start
		if where == "after" {
			gap.FirstHeld++
			move = groups.Skip
		}
		progress, err := private.Of(store).Progress(ctx, gap.Consumer, gap.Group)
		if err != nil {
			return o.Source.Explain(err)
		}
		note.Version = progress.Version()
		doubt, err := a.checkRelease(ctx, o, store, gap, progress)
		if err != nil {
			return err
		}

		effect, ask := fmt.Sprintf("Group %s of %s continues %s number %d", name, consumer.Name, where, number), a.Ask
		if doubt != nil {
			a.Stderr.Linef("sekali: warning: a missing message can still come: %s", report.PrintableText(doubt))
			ask = a.Confirm
		}
		if err := ask(ctx, effect+", which cannot be undone"); err != nil {
			return err
		}
		switch err := move(ctx, store, consumer.Name, name, number, note); {
		case errors.Is(err, orderview.ErrRefused) && number == 0 && !errors.Is(err, shown.ErrChanged): // most consumers have no such number
			return exit.Usagef("%s", err)
		case errors.Is(err, orderview.ErrRefused):
			return exit.Failf("%s", err)
		case err != nil:
			return o.Source.Explain(err)
		}

		done := map[string]any{"done": c.Name(), "inbox": o.Name, "consumer": consumer.Name, "group": name, "number": number}
		a.Out.Object(done, func() { a.Out.Linef("%s.", report.Printable(effect)) })

		return nil
	}

	return c
}

func (a *app) checkRelease(
	ctx context.Context, o databases.Inbox, store *order.Store, g groups.Gap, progress orderview.Progress,
) (doubt advice.Text, err error) {
	waiting, err := private.Of(store).Waiting(ctx, orderview.Filter{Consumer: g.Consumer, Group: g.Group})
	if err != nil {
		return nil, err
	}
	if len(waiting) == 0 && !progress.Stopped {
		a.Stderr.Linef("sekali: group %q holds no message: if it should, check its name with %s. Groups that wait: %s",
			g.Group, advice.OrderList, input.Choices(g.Group, waitingGroups(ctx, store, g.Consumer)))
	}

	l, err := databases.LettersIfAny(ctx, a.App)
	if err != nil {
		return nil, err
	}
	s := systems.ForLetters(a.App, l, nil)
	systems.AddDatabase(ctx, a.App, s, o)
	for _, u := range s.Unknown {
		if u.Kind == system.PartOutbox { // without it, stored retries cannot be counted
			return nil, u
		}
	}
	brokerErr := systems.AddBroker(ctx, a.App, s)

	doubt, err = groups.CheckRelease(ctx, s, store, g)
	switch {
	case err != nil || doubt != nil:
	case brokerErr != nil:
		doubt = advice.Textf("it may wait for a retry or be an uncollected dead letter: %s",
			advice.Of(brokerErr).Mask(secret.Mask))
	default:
		var backlog queues.Backlog
		backlog, err = queues.ReadBacklog(ctx, s, dlq.Filter{Consumer: g.Consumer})
		brokers.WarnUnasked(a.App, backlog.Unasked, "warning: uncollected dead letters were not looked at",
			advice.Prose(" (name the broker with --amqp)"))
	}

	return doubt, err
}

// waitingGroups returns the names of a consumer's oldest waiting groups, for a suggestion.
func waitingGroups(ctx context.Context, store *order.Store, consumer string) (names []string) {
	waiting, _ := private.Of(store).Waiting(ctx, orderview.Filter{Consumer: consumer, Limit: usage.Page}) // the change reports a failing database
	for _, w := range waiting {
		names = append(names, w.Group)
	}

	return names
}

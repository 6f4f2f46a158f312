// Package dlq has the commands for dead letters.
package dlq

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali dlq".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).dlqCommand() }

func (a *app) dlqCommand() *cobra.Command {
	return usage.Group("dlq", "Dead letters: collect, inspect and redrive",
		`"collect" moves dead letters from their queues into a table, where you can inspect
and redrive them. There each letter gets a verdict, which says whether it was
processed:

  new         never processed: a redrive sends it
  processed   already done: a redrive closes it without sending it
  conflict    its key was processed with other content: you decide
  split       its handler committed only some of its writes: you decide
  unknown     it may have been processed: you decide, and show says why

A letter is in one of these states:

  waiting     a redrive can send it
  sending     a redrive stopped before the broker answered; the next repeats it
  sent        it was redriven; if it fails again, it is waiting again
  resolved    it was processed, or merged into another letter
  parked      left out of redrives, by an operator or after too many of them
  discarded   an operator gave it up

With only RabbitMQ and no service that uses Sekali, give --amqp and an empty database
as --db, and begin with "collect" and "list". All verdicts are then unknown.

A redriven letter keeps its key, so its consumer skips it if it is a duplicate.

The commands cover the table in each inbox's database, and that of --db. With
several tables, an id has the name of its table, as in mail:7 or shared:7.

`+usage.IDsHelp,
		"  sekali dlq kinds\n  sekali dlq redrive --queue orders.stock --dry-run",
		a.dlqCollect(), a.dlqKinds(), a.dlqList(), a.dlqShow(), a.dlqCount(), a.dlqRedrive(), a.dlqRuns(),
		a.dlqEdit(), a.dlqPark(), a.dlqReopen(), a.dlqDiscard(), a.dlqPurge())
}

// filtered completes a command that reads the dead letters which its flags choose.
func (a *app) filtered(c *cobra.Command, limit int, run func(ctx context.Context, l *databases.Letters, f dlq.Filter) error) *cobra.Command {
	var f choice.FilterFlags
	f.Register(c, limit)
	c.Args = usage.NoOperands
	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := f.Read(nil, choice.Open...); err != nil {
			return err
		}
		l, err := databases.OpenLetters(c.Context(), a.App)
		if err != nil {
			return err
		}
		chosen, err := queues.ResolveNames(c.Context(), &l.System, f.Filter)
		if err != nil {
			return l.Explain(err)
		}
		return l.Explain(run(c.Context(), l, chosen))
	}
	return c
}

// idCell is an id in a table, with the label of its table or database.
func idCell(label string, id int64) any {
	if label == "" {
		return id
	}
	return system.Ref(label, id)
}

// none prints that no letter was found. A name that does not exist is an error, or a typing mistake would
// look like success.
func (a *app) none(ctx context.Context, l *databases.Letters, f dlq.Filter, s choice.Search) error {
	if err := l.Known(ctx, f); err != nil {
		return err
	}
	q, err := s.Query(f, dlq.NewestFirst)
	if err != nil {
		return err
	}

	if !s.Given() {
		if n, unread := l.Count(ctx, dlq.Filter{}); n == 0 && len(unread) == 0 {
			a.Out.Linef("No dead letters in the table.")
			return nil
		}
		if choice.ChoosesOnlyOpen(f) {
			a.Out.Linef("No dead letter needs an operator. To see the others: %s", advice.DLQList.Flag("--state", "all"))
			return nil
		}
	}

	if other := trace.InOtherStates(ctx, &l.System, q, s.WholeWord, "add --state all"); other != nil {
		a.Out.Linef("No dead letter matches in the states %s. %s", usage.Join(f.States), other)
		return nil
	}
	a.Out.Linef("No dead letter matches.")

	return nil
}

func (a *app) dlqKinds() *cobra.Command {
	return a.filtered(&cobra.Command{
		Use:   "kinds",
		Short: "Group letters by queue, reason and error: begin here",
		Long: `Groups the letters that need an operator by the queue they died in, the reason, and
the error without ids and numbers. The largest group comes first. Use KIND with
--kind of list, redrive, park and discard. SINCE is the first failure, and NEWEST is
the id of the newest letter, whose error is shown.

It never changes a letter.`,
		Example: "  sekali dlq kinds\n  sekali dlq kinds --queue orders.stock --max-age 24h",
	}, -1, func(ctx context.Context, l *databases.Letters, f dlq.Filter) error {
		kinds, unread := l.Kinds(ctx, f)
		table := a.Out.Table("KIND", "LETTERS", "QUEUE", "SINCE", "NEWEST")
		for _, k := range kinds {
			table.Row(k, k.ID, k.Count, queues.Label(k.Queue, k.Broker), k.Since, idCell(k.In, k.Example))
			if k.Count > 1 && k.Error != "" { // the others can have different numbers, such as 503 and 504
				table.Notef("The newest: %s", views.ShortCause(a.App, k.Reason, k.Error))
			} else {
				table.Notef("%s", views.ShortCause(a.App, k.Reason, k.Error))
			}
		}
		if len(kinds) > 0 {
			table.End("")
			a.Out.Linef("Next: replace NEWEST by an id from the last column: %s", advice.DLQShow.With("NEWEST"))
		}
		if len(unread) > 0 {
			return databases.Lacking(a.App, l, unread)
		}
		if len(kinds) == 0 {
			if err := a.none(ctx, l, f, choice.Search{}); err != nil {
				return err
			}
		}
		return views.Left(ctx, a.App, l, f)
	})
}

func (a *app) dlqCount() *cobra.Command {
	failOver, inTable := int64(-1), false
	c := a.filtered(&cobra.Command{
		Use:   "count",
		Short: "Count dead letters, for monitoring",
		Long: `Counts the letters that need an operator: those in the table that are waiting,
sending or parked, and those that are still in dead letter queues. With
--fail-over N, it exits with status 3 if there are more than N. Use this instead of an alarm
on the depth of a dead letter queue.

Until "sekali dlq collect" has moved a letter into the table, only its queue is known. So with --state parked,
--kind, --reason, --error, --key, --run, --header or --verdict, it counts only those
in the table.

It never changes a letter.`,
		Example: "  sekali dlq count --fail-over 0\n  sekali dlq count --queue orders.stock --state parked",
	}, 0, func(ctx context.Context, l *databases.Letters, f dlq.Filter) error {
		n, unread := l.Count(ctx, f)
		if len(unread) > 0 { // a script must not read a number that is too low
			if l.Several() {
				a.Stderr.Linef("sekali: the tables that answer have %s", advice.Plural(n, "dead letter"))
			}
			return databases.Lacking(a.App, l, unread)
		}
		var err error
		if n == 0 {
			err = l.Known(ctx, f)
		}
		var backlog queues.Backlog
		if err == nil && !inTable && mayBeUncollected(f) {
			backlog, err = views.Backlog(ctx, a.App, l, f)
		}
		if err != nil {
			return err
		}
		left := backlog.Count()
		a.Out.Object(map[string]int64{"count": n, "uncollected": left}, func() { a.Out.Linef("%d", n+left) })
		if failOver >= 0 && n+left > failOver {
			return exit.Leftf("%s, more than %d: see %s", advice.Plural(n+left, "dead letter"), failOver, advice.Status)
		}
		if failOver >= 0 && len(backlog.Blind) > 0 {
			return exit.Leftf("there may be more than %d, see above", failOver)
		}
		return nil
	})
	c.Flags().BoolVar(&inTable, "collected", false, "count only those in the table, and do not ask the broker")
	c.Flags().Int64Var(&failOver, "fail-over", failOver, "exit with status 3 if there are more than `N`; -1 means never")
	return c
}

// mayBeUncollected reports whether letters that are still in their queues belong to the choice. They will wait, and
// nothing else is known about them.
func mayBeUncollected(f dlq.Filter) bool {
	return slices.Contains(f.States, dlq.Waiting) && f.Kind+string(f.Reason)+f.Error+f.Key+f.Run == "" && len(f.Headers)+len(f.Verdicts) == 0
}

// ListOut is a letter in a list. Its body is there only if it was asked for.
type ListOut struct {
	views.LetterOut
	*views.BodyOut
	letter.Preview
}

func (a *app) dlqList() *cobra.Command {
	var oldest, bodies bool
	var search choice.Search
	c := a.filtered(&cobra.Command{
		Use:   "list",
		Short: "List letters with their verdicts",
		Long: `Lists the letters that need an operator (waiting, sending, parked), the newest
first, each with its verdict as of now, and its type, routing key and lane. With --state all, it lists the others, too.
A letter without a key, such as one of a consumer without Sekali, has its message ID
and the beginning of its body instead.
With --body, it also prints the bodies. In JSON, they are in the field "text",
or "base64" if they are binary.

--text searches keys, errors, header values and bodies, in any case. It also finds
u-4410 in u-44107, and warns of that, unless you add --whole-word. A long search
says every second how far it got. --after continues a list that --limit has cut.

It never changes a letter, and takes nothing from the broker.`,
		Example: `  sekali dlq list --queue orders.stock
  sekali dlq list --text ada@example.com --since "2026-03-01 14:00"
  sekali dlq list --verdict unknown --limit 0 --json
  sekali dlq list --kind K --body --json | jq -r '.text | fromjson | .customer'`,
	}, 50, func(ctx context.Context, l *databases.Letters, f dlq.Filter) error {
		order := dlq.NewestFirst
		if oldest {
			order = dlq.OldestFirst
		}
		table := a.Out.Table("ID", "STATE", "VERDICT", "QUEUE", "KEY", "DIED")
		rows, next, unread, err := choice.SearchLetters(ctx, a.App, l, search, f, order, func(page []letters.Listed) error {
			if bodies {
				return letters.EachBody(ctx, &l.System, page, func(found letters.Listed, body []byte) {
					a.listRow(table, found, new(views.NewBodyOut(body)))
				})
			}
			for _, found := range page {
				a.listRow(table, found, nil)
			}
			return nil
		})
		if rows > 0 {
			table.End("")
		}
		if err != nil {
			return err
		}
		if f.Limit > 0 && rows == f.Limit && next != "" {
			a.Stderr.Linef("(the first %d; --limit 0 lists all)", rows)
			a.Stderr.Linef("(the next page: --after %s)", shell.Word(next))
		}

		switch {
		case len(unread) > 0:
			return databases.Lacking(a.App, l, unread)
		case rows > 0:
		default:
			err = a.none(ctx, l, f, search)
		}
		if err != nil {
			return err
		}
		return views.Left(ctx, a.App, l, f)
	})
	search.Register(c)
	c.Flags().BoolVar(&oldest, "oldest", false, "the oldest first")
	c.Flags().BoolVar(&bodies, "body", false, "with the bodies")
	return c
}

// listRow prints one letter. body is nil unless it was asked for.
func (a *app) listRow(table *report.Table, letter letters.Listed, body *views.BodyOut) {
	out := ListOut{LetterOut: views.NewLetterOut(a.App, letter.Judged, letter.In), Preview: letter.Preview, BodyOut: body}
	table.Row(out, idCell(letter.In, letter.ID), letter.State, views.Verdict(letter.Letter, letter.Judgement, ""), letter.Queue,
		letter.Key, report.Duration(letter.Age)+" ago")
	back := ""
	if letter.Redrives > 0 {
		back = " (sent again " + advice.Plural(letter.Redrives, "time") + ")"
	}
	if out.Type != "" {
		table.Notef("Type: %s", report.Short(out.Type, views.ShownError))
	}
	if letter.Key == "" {
		notePreview(table, out)
	} else if out.RoutingKey != "" && out.RoutingKey != letter.Queue {
		table.Notef("Routing key: %s", report.Short(out.RoutingKey, views.ShownError))
	}
	if out.Lane != "" {
		table.Notef("Lane: %s", report.Short(out.Lane, views.ShownError))
	}
	table.Notef("%s%s", views.ShortCause(a.App, letter.Reason, letter.Error), back)
	if out.BodyOut != nil {
		table.Notef("%s", report.Short(cmp.Or(out.Text, hex.EncodeToString(out.Bytes), "(empty)"), views.ShownBytes))
	}
}

// notePreview prints what tells letters without a key apart.
func notePreview(table *report.Table, out ListOut) {
	ids := "Message ID: " + report.Short(cmp.Or(out.MessageID, "none"), views.ShownError)
	if out.RoutingKey != "" {
		ids += ", routing key: " + report.Short(out.RoutingKey, views.ShownError)
	}
	table.Notef("%s", ids)

	if out.BodyOut == nil {
		table.Notef("Body: %s", report.Short(out.BodyStart, views.ShownError))
	}
}

package dlq

import (
	"cmp"
	"context"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/redriving"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

const redriveLong = `Sends letters back to the queues they died in. The broker confirms each one. The
verdict decides: new letters are sent, and processed ones are closed without sending
them; conflict, split and unknown letters wait for your decision. If a letter is sent twice, its consumer
recognises the copy.

Before it sends anything, it checks that the inboxes answer and, unless a service
sends the letters, that the queues exist. --dry-run stops there, and prints what would
happen. Choose letters by their ids, by flags, or with --all. A letter that dies or
changes after the plan was made is left out.

Letters are sent in the order in which they were collected, the oldest first, and only
to their own queue: other queues that got the message at first get no copy. A consumer
without Sekali gets them with their first routing key, from the exchange
QUEUE.sekali-redrive, which the redrive declares for that queue alone. Such letters are
unknown, so they need --accept-unknown. Their success cannot be seen, also not by --ramp:
to see failures, collect the dead letter queue again.

With --ramp, it sends ten letters first, and waits until their consumer has
processed them. Then it continues in growing steps. It stops as soon as more than one in ten fails again. These letters get no retries. Before and meanwhile, it
collects the dead letters of these queues. It needs a consumer that runs.

The summary counts each letter once, by its last result. A chosen letter was sent,
resolved or parked, or stayed. A sent letter was processed, came back (failed again),
or has no result yet.

A redrive to a service needs no URL: the command records a run for each queue, an instance
that handles the queue sends it, and the command shows its progress. If no instance takes a
run within --timeout, the run is paused, and its letters stay. With the URL of ActiveMQ
(--broker), the command sends them itself. It needs the URL of RabbitMQ for a consumer
without package service.

If a queue cannot take its letters, for example because it does not exist or its
consumer is retired, they stay, and the letters of the other queues are sent.

Each table of letters gets runs of its own, one after the other. If a run is
interrupted, or pauses because letters come back, the others are not begun: the same
command finds their letters again.

There is no --force. Each of these flags overrides one check:
  --as-new          process conflicts under a new key
  --accept-unknown  send letters that may have been processed; check that first
  --trust-key       close letters that are processed by their key alone

--as-new takes only conflicts, unless --verdict names others, such as processed.
It names the letters that can take effect a second time, and asks at a terminal.
A conflict can be a corrected version of the processed message, whose effect it would repeat.

Interrupt it at any time: it never loses or doubles a letter, and says how to
continue. It pauses if 20 letters in a row came back (not with --keep-going).
Letters that came back 3 times are parked.

It exits with status 0 if no chosen letter is left, and otherwise with 3. A dry run
exits with 3 only if the redrive would be refused.`

func (a *app) dlqRedrive() *cobra.Command {
	f := redriving.Flags{FilterFlags: choice.FilterFlags{Sends: true}}
	c := &cobra.Command{
		Use:   "redrive [ID...]",
		Short: "Send letters back to the queues they died in",
		Long:  redriveLong,
		Example: `  sekali dlq redrive --queue orders.stock --dry-run
  sekali dlq redrive --queue orders.stock --ramp --why "fixed in 1.4"
  sekali dlq redrive --queue orders.stock --error "connection refused" --why "it is back"
  sekali dlq redrive 4711 --verdict conflict --as-new --why "two orders with one key"
  sekali dlq redrive --resume RUN`,
	}
	f.RegisterForChange(c, dlq.Waiting, dlq.Sending)
	fs := c.Flags()
	fs.BoolVar(&f.DryRun, "dry-run", false, "print what would be done, and change nothing")
	fs.IntVar(&f.Config.Rate, "rate", 200, "letters a second; 0 means no limit")
	fs.BoolVar(&f.Config.Ramp, "ramp", false, "send ten, wait for their results, and continue only if they are processed")
	fs.BoolVar(&f.Config.KeepGoing, "keep-going", false, "do not pause if 20 letters in a row came back")
	fs.BoolVar(&f.Config.AsNew, "as-new", false, "process conflicts under a new key, or the letters that --verdict names")
	fs.BoolVar(&f.Config.AcceptUnknown, "accept-unknown", false, "send letters with the verdict unknown, which may have been processed")
	fs.BoolVar(&f.Config.TrustKey, "trust-key", false, "close letters whose key was processed, if their content cannot be compared")
	fs.StringVar(&f.Resume, "resume", "", "continue this `run`")
	fs.StringVar(&f.Cancel, "cancel", "", "end this `run`; what it sent stays sent")
	c.RunE = func(c *cobra.Command, ids []string) error {
		if err := f.Read(ids); err != nil {
			return err
		}
		f.RateGiven = fs.Changed("rate")
		switch {
		case f.Resume != "" && f.Cancel != "":
			return exit.Usagef("--resume and --cancel: choose one")
		case (f.Resume != "" || f.Cancel != "") && (f.Chooses() || f.All || f.Limit > 0 || f.DryRun):
			return exit.Usagef("a run keeps its letters: give --resume or --cancel without ids, filters or --dry-run")
		case f.Resume != "":
			return a.resumeRun(c.Context(), f)
		case f.Cancel != "":
			return a.cancelRun(c.Context(), f.Cancel)
		}
		return redriving.Redrive(c.Context(), a.App, f)
	}
	return c
}

func (a *app) resumeRun(ctx context.Context, f redriving.Flags) error {
	if err := f.ReadConfig(a.App); err != nil {
		return err
	}
	if !f.RateGiven {
		f.Config.Rate = 0 // that of the run
	}
	l, err := choice.FindRun(ctx, a.App, f.Resume)
	if err != nil {
		return err
	}
	run, err := l.Letters.Run(ctx, f.Resume)
	switch {
	case err != nil:
		return l.Explain(err)
	case run.State == dlq.Done:
		return redriving.Fates(ctx, a.App, l, run.ID)
	}
	if a.Flags.Why == "" {
		f.Config.Note.Why = run.Why
	}
	via, err := redriving.SenderOfRun(ctx, a.App, l, run)
	if err != nil {
		return err
	}
	system := via.Of(systems.ForLetters(a.App, l, via.Broker))
	warnings, err := letters.Waits(ctx, system, run)
	if err != nil {
		return l.Explain(err)
	}
	for _, warning := range warnings {
		a.Stderr.Linef("sekali: warning: %s", warning)
	}
	var sub message.Subscriber // if it is a ramp
	if via.Broker != nil {
		if sub, err = redriving.Letters(via.Broker); err != nil {
			return err
		}
		defer func() { _ = sub.Close() }()
	}
	show, end := a.Stderr.Progress("letters")
	run, err = l.Letters.Resume(ctx, via.Publisher(), f.Resume, dlq.ResumeConfig{
		Note: f.Config.Note, Rate: f.Config.Rate, KeepGoing: f.Config.KeepGoing, DeadLetters: sub,
		Progress: redriving.SayWhyItWaits(ctx, a.App, system, redriving.Results(a.App, run, func(r dlq.Run) { show(r.Looked, 0) })),
	})
	end()
	return redriving.Ended(ctx, a.App, l, run, nil, err)
}

func (a *app) cancelRun(ctx context.Context, id string) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	l, err := choice.FindRun(ctx, a.App, id)
	if err != nil {
		return err
	}
	run, err := l.Letters.Cancel(ctx, id, note)
	if err != nil {
		return l.Explain(err)
	}
	// The run is cancelled, so a failed count only leaves out a hint.
	waiting, _ := letters.StillWaiting(ctx, &l.System, run)
	sending, _ := l.Letters.Count(ctx, dlq.Filter{Run: run.ID, States: []dlq.State{dlq.Sending}})
	a.Out.Object(redriving.RunOut(l, run), func() {
		switch {
		case run.Sent > 0:
			a.Out.Linef("Cancelled run %s. What it sent (%s) stays sent.", run.ID, advice.Plural(run.Sent, "letter"))
		case sending == 0:
			a.Out.Linef("Cancelled run %s. It has sent nothing.", run.ID)
		default:
			a.Out.Linef("Cancelled run %s.", run.ID)
		}
		if waiting != "" {
			a.Out.Linef("%s", report.Printable(waiting))
		}
		if sending > 0 {
			a.Out.Linef("Next: the broker has not confirmed %s, which the run's process may still publish: %s; "+
				"%s says what each needs", advice.Plural(sending, "letter"), advice.DLQList.Flag("--state", "sending"), advice.DLQShow)
		}
	})
	return nil
}

func (a *app) dlqRuns() *cobra.Command {
	limit := 20
	c := &cobra.Command{
		Use:   "runs [RUN]",
		Short: "The runs of redrives, and what became of the letters that one sent",
		Long: `Lists the runs of redrives, the newest first. With a RUN, it says what became of the
letters that it sent: it looks up their claims, and resolves those that were
processed.

It never sends anything. To continue a run that is paused, or whose process is gone,
use sekali dlq redrive --resume RUN.`,
		Example: "  sekali dlq runs\n  sekali dlq runs RUN",
		Args:    cobra.MaximumNArgs(1),
	}
	c.Flags().IntVar(&limit, "limit", limit, "how many to list")
	after := c.Flags().String("after", "", views.AfterUsage)
	c.RunE = func(c *cobra.Command, args []string) error {
		if len(args) == 1 {
			l, err := choice.FindRun(c.Context(), a.App, args[0])
			if err != nil {
				return err
			}
			return redriving.Fates(c.Context(), a.App, l, args[0])
		}

		l, err := databases.OpenLetters(c.Context(), a.App)
		if err != nil {
			return err
		}
		page, err := l.RunsAfter(c.Context(), *after, limit)
		if err != nil {
			return exit.Usagef("--after %q: %s", *after, err)
		}

		table := a.Out.Table("RUN", "BEGUN", "WHO", "SENT", "STATE")
		for _, r := range page.Rows {
			table.Row(r, r.ID, r.BegunAt, r.Who, r.Sent, r.State)
			table.Notef("%s%s: %s; %s", cmp.Or(strings.Join(r.Queues, ", "), "no letters"), views.InTable(r.In), r.Why, redriving.State(r.Run))
		}
		if len(page.Rows) > 0 || len(page.Unread) == 0 {
			table.End("There was no redrive yet.")
		}
		views.OfferNextPage(a.App, page.Next)

		return databases.Lacking(a.App, l, page.Unread)
	}
	return c
}

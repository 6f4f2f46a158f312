// Package status has the command that shows the health of a system.
package status

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali status".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).statusCommand() }

func (a *app) statusCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "status",
		Short: "Begin here: what runs, what fails, since when and why",
		Long: `Shows each service with its instances, queues and endpoints: whether the consumer runs, how
many messages wait, how many wait for a retry, and how many are dead letters.
OK/m, DUP/m and FAIL/m are the processed messages, duplicates and failed
attempts per minute. Below a queue, it says what is wrong, since when, and what
to do next. It also shows outboxes, ordering gaps and uncertain calls. If
producers keep sent messages (KeepSent), it checks that the latest ones arrived. It counts the dead
letters of --db and of all inboxes.

WAITING counts the messages in the broker (on Kafka, the lag), the unacknowledged ones that
instances report every 10 s, and those in the database that are due, or wait behind an earlier message of their lane. Without the broker's URL, WAITING is the latest
count of a running service, and RETRYING on RabbitMQ is not known:
give --broker, or set SEKALI_BROKER_URL. "37+" means at least 37, "?" means not
known, and "n/a" is a backlog that only the broker's own tools show. The last line
then does not say "Healthy".

It knows only the queues of registered consumers and of collected letters. If your consumers do
not use Sekali, it cannot see their dead letter queues: begin with sekali dlq collect.

It stops counting stored retries, unsent messages and uncertain calls at 5000,
and says so. With --full, or if it has found no problem, it counts all.
It counts at most 5000 timers. For a Watermill application, the line "Left in"
sums up the retries, letters, events and timers that only its database has.

The commands that it suggests can change something: their --help says what.
Above all, collecting from a retry queue ends the retries of its messages.

It exits with status 3 if something needs an operator. If a server is
unreachable, it shows the rest and exits with status 1. It may wait up to 15 seconds
for a consumer's next heartbeat. It never changes
anything, and takes no message.

With --watch, it repeats until Ctrl-C, also while servers are unreachable, and
exits with status 0. It redraws a terminal, and otherwise appends. With --json,
each round ends with an object that has "headline" and "problems".`,
		Example: "  sekali status\n  sekali status --watch\n  sekali status --json",
		Args:    usage.NoOperands,
	}
	watch := c.Flags().BoolP("watch", "w", false, "repeat until Ctrl-C")
	interval := c.Flags().Duration("interval", 5*time.Second, "the pause between two rounds of --watch")
	full := c.Flags().Bool("full", false, "count all rows of a large backlog")
	c.RunE = func(c *cobra.Command, _ []string) error {
		read := health.ReadBounded
		if *full {
			read = health.ReadOver
		}

		switch {
		case *interval <= 0:
			return exit.Usagef("--interval is %s: must be positive", *interval)
		case *watch:
			return a.watchStatus(c.Context(), read, *interval)
		case c.Flags().Changed("interval"):
			return exit.Usagef("--interval is for --watch: add that")
		}
		return a.statusOnce(c.Context(), read)
	}

	return c
}

func (a *app) statusOnce(ctx context.Context, read health.Reader) error {
	system, err := systems.ForStatus(ctx, a.App)
	if err != nil {
		databases.WarnUnknown(a.App, a.brokerBesides(ctx, err))
		return err
	}

	memory := &health.Memory{Patient: true}
	h := read(ctx, system.Reachable(ctx), memory, history.Hour)
	undecided := func() bool { return h.Undecided && len(h.Problems()) == 0 } // the exit status depends on it
	if undecided() {
		a.Stderr.Linef("sekali: waiting up to %s for a consumer's next heartbeat, which shows whether it works",
			health.UntouchedAfter)
	}
	for end := h.At.Add(health.UntouchedAfter); undecided() && h.At.Before(end) && backoff.Sleep(ctx, time.Second) == nil; {
		h = read(ctx, system.Reachable(ctx), memory, history.Hour)
	}

	a.status(system, h)
	switch {
	case len(h.Unknown) > 0:
		return exit.Failf("the status is incomplete, see above")
	case len(h.Problems()) > 0:
		return exit.Leftf("an operator must act on the problems above")
	}
	return nil
}

// brokerBesides takes the error of systems.ForStatus, and returns the broker if that is unreachable, too.
func (a *app) brokerBesides(ctx context.Context, cause error) []system.Unknown {
	if e, ok := errors.AsType[*exit.Error](cause); ok && e.Code == exit.Usage {
		return nil
	}
	if _, err := systems.Queues(ctx, a.App); err != nil && ctx.Err() == nil {
		return []system.Unknown{{Kind: system.TheBroker, Err: err}}
	}

	return nil
}

// status prints the health of a system.
func (a *app) status(sys *system.System, h health.Health) {
	a.queueTable(h)
	if text := h.Unchecked(); text != nil {
		a.Out.Wrap("", text)
		if a.Flags.JSON { // a script would take the empty output for a healthy system
			a.Stderr.Linef("sekali: no queue was checked. %s", text)
		}
	}
	if unasked := queues.BacklogOf(h.Queues).Unasked; brokers.LacksAMQP(a.App, unasked) {
		a.Out.Linef("The broker was not asked: %s to see what is in the queues.",
			advice.SetBroker("set SEKALI_AMQP_URL"))
	} else if n := unasked.InVirtualHosts(); n > 0 && len(h.Unknown) == 0 {
		a.Out.Linef("Not counted: %s in other virtual hosts. Name their broker with --amqp.", advice.Plural(n, "queue"))
	}
	for _, b := range h.Unconnected().Others() {
		a.Out.Wrap("Not counted: ", advice.Textf("%s.", report.PrintableText(b.Advice())))
	}

	if len(h.Outboxes) > 0 {
		a.Out.Linef("")
	}
	for _, o := range h.Outboxes {
		a.outboxStatus(o)
	}
	for _, u := range h.Unread {
		a.Out.Object(u, func() { a.Out.Wrap("Unread: ", report.PrintableText(u.Advice())) })
	}
	for _, s := range h.Silent {
		a.Out.Object(s, func() { a.Out.Wrap("Silent: ", advice.Textf("%s.", report.PrintableText(s.Advice()))) })
	}
	for _, r := range h.Restarts {
		a.Out.Object(r, func() { a.Out.Wrap("Restarts: ", report.PrintableText(r.Advice())) })
	}
	for _, u := range h.Uncertain {
		a.callsStatus(u, len(sys.Databases)+len(sys.Unknown) > 1)
	}
	for _, w := range h.Order {
		a.orderStatus(w)
	}
	for _, r := range h.Recovering {
		a.Out.Object(r, func() { a.Out.Wrap("Recovery of ", report.PrintableText(r.Advice())) })
	}
	for _, c := range h.Missing {
		a.Out.Object(map[string]reconcile.Compared{"missing_at": c}, func() {
			a.Out.Wrap("Missing at "+report.Printable(c.Consumer)+": ", advice.Textf("at least %s never arrived. To list them: %s",
				advice.Plural(c.Missing, "sent message"), advice.Reconcile))
		})
	}

	if age := h.At.Sub(h.ComparedAt); !h.ComparedAt.IsZero() && age > time.Second {
		a.Out.Linef("The check for lost messages ran %s ago.", report.Duration(age))
	}
	notices := h.Notices
	if !a.Flags.JSON {
		notices = h.DistinctNotices()
	}
	for _, n := range notices {
		a.Out.Object(n, func() { a.Out.Wrap("Notice: ", advice.Textf("%s.", report.PrintableText(n.Advice()))) })
	}
	for _, c := range h.Caveats {
		if a.Out.Wrap("Not known: ", advice.Textf("%s.", report.PrintableText(c.Text))); a.Flags.JSON {
			a.Stderr.Linef("sekali: not known: %s", c.Text)
		}
	}

	a.Out.Linef("")
	a.headline(h)
}

func (a *app) headline(h health.Health) {
	a.Out.Wrap("Status: ", advice.Prose(h.Headline()))
	views.Problems(a.App, h.Problems())
}

// outboxStatus prints what a service did not send.
func (a *app) outboxStatus(out health.OutboxHealth) {
	a.Out.Object(out, func() {
		text := advice.Textf("%s to be sent", queues.AtLeast(out.Waiting, "message", out.Partial))
		if out.Waiting > 0 {
			text = advice.Textf("%s, the oldest since %s", text, report.Time(out.Oldest))
		}
		if t := out.Timers; t != nil && t.Count > 0 {
			text = advice.Textf("%s; %s, the last due at %s", text, queues.AtLeast(t.Count, "timer", t.Partial), report.Time(t.Last))
		}
		if out.Relay == "" {
			text = advice.Textf("%s; no relay runs", text)
		}
		if cause := out.Cause(); cause != "" {
			text = advice.Textf("%s; %s", text, advice.Read(report.Printable(cause)))
		}
		if out.Withheld > 0 {
			text = advice.Textf("%s; %d are withheld by a recovery from a backup", text, out.Withheld)
		}
		if out.Parked > 0 {
			text = advice.Textf("%s; %d are set aside until a queue takes them", text, out.Parked)
		}
		if n := out.CountRefused(); n > 0 {
			text = advice.Textf("%s; %d were refused by the broker: %s", text, n, advice.OutboxList)
		}
		a.Out.Wrap(system.Named("Outbox", out.Database)+": ", text)
		if out.Left != nil {
			a.Out.Wrap("Left in "+system.NameOr(out.Database, "the database")+": ", advice.Prose(out.Left.String()))
		}
	})
}

// callsStatus prints how many calls of a consumer are uncertain.
func (a *app) callsStatus(u ledgers.UncertainCalls, severalInboxes bool) {
	next := advice.CallsList
	if severalInboxes {
		next = next.Flag("--in", u.Database)
	}

	a.Out.Object(u, func() {
		a.Out.Wrap(system.Named("Calls", u.Database)+": ", advice.Textf(
			"%s has %s, the oldest since %s. Find out whether they took effect: %s",
			report.Printable(u.Consumer), queues.AtLeast(u.Count, "uncertain call", u.Partial), report.Time(u.Since), next))
	})
}

func (a *app) orderStatus(w health.WaitingGroups) {
	a.Out.Object(w, func() {
		a.Out.Linef("%s: %s, until earlier messages arrive: %s",
			system.Named("Ordering", w.Database), report.Printable(w.String()), advice.OrderList)
		for _, g := range w.Oldest {
			a.Out.Linef("  %s waits for %s since %s", report.Printable(g.Group), g.Missing(), report.Time(g.Since))
		}
	})
}

package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/problem"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
)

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
		Args:    noOperands,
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
			return usagef("--interval is %s: must be positive", *interval)
		case *watch:
			return a.watchStatus(c.Context(), read, *interval)
		case c.Flags().Changed("interval"):
			return usagef("--interval is for --watch: add that")
		}
		return a.statusOnce(c.Context(), read)
	}

	return c
}

func (a *app) statusOnce(ctx context.Context, read health.Reader) error {
	system, err := a.statusSystem(ctx)
	if err != nil {
		a.warnUnknown(a.brokerBesides(ctx, err))
		return err
	}

	memory := &health.Memory{Patient: true}
	h := read(ctx, system.Reachable(ctx), memory, history.Hour)
	undecided := func() bool { return h.Undecided && len(h.Problems()) == 0 } // the exit status depends on it
	if undecided() {
		a.stderr.Linef("sekali: waiting up to %s for a consumer's next heartbeat, which shows whether it works",
			health.UntouchedAfter)
	}
	for end := h.At.Add(health.UntouchedAfter); undecided() && h.At.Before(end) && backoff.Sleep(ctx, time.Second) == nil; {
		h = read(ctx, system.Reachable(ctx), memory, history.Hour)
	}

	a.status(system, h)
	switch {
	case len(h.Unknown) > 0:
		return failf("the status is incomplete, see above")
	case len(h.Problems()) > 0:
		return leftf("an operator must act on the problems above")
	}
	return nil
}

// statusSystem opens all that answers, and lists the rest in Unknown.
func (a *app) statusSystem(ctx context.Context) (*system.System, error) {
	l, err := a.lettersIfAny(ctx)
	if err != nil {
		return nil, err
	}

	sys := a.system(ctx, l)
	if sys.Broker, err = a.queues(ctx); err != nil {
		if _, usage := errors.AsType[*exitError](err); usage {
			return nil, err
		}
		sys.AddUnknown(system.TheBroker, "", err)
	}

	return sys, nil
}

// brokerBesides takes the error of statusSystem, and returns the broker if that is unreachable, too.
func (a *app) brokerBesides(ctx context.Context, cause error) []system.Unknown {
	if e, ok := errors.AsType[*exitError](cause); ok && e.code == exitUsage {
		return nil
	}
	if _, err := a.queues(ctx); err != nil && ctx.Err() == nil {
		return []system.Unknown{{Kind: system.TheBroker, Err: err}}
	}

	return nil
}

// status prints the health of a system.
func (a *app) status(sys *system.System, h health.Health) {
	a.queueTable(h)
	if text := h.Unchecked(); text != nil {
		a.out.Wrap("", text)
		if a.flags.json { // a script would take the empty output for a healthy system
			a.stderr.Linef("sekali: no queue was checked. %s", text)
		}
	}
	if unasked := queues.BacklogOf(h.Queues).Unasked; a.lacksAMQP(unasked) {
		a.out.Linef("The broker was not asked: %s to see what is in the queues.",
			advice.SetBroker("set SEKALI_AMQP_URL"))
	} else if n := unasked.InVirtualHosts(); n > 0 && len(h.Unknown) == 0 {
		a.out.Linef("Not counted: %s in other virtual hosts. Name their broker with --amqp.", plural(n, "queue"))
	}
	for _, b := range h.Unconnected().Others() {
		a.out.Wrap("Not counted: ", advice.Textf("%s.", report.PrintableText(b.Advice())))
	}

	if len(h.Outboxes) > 0 {
		a.out.Linef("")
	}
	for _, o := range h.Outboxes {
		a.outboxStatus(o)
	}
	for _, u := range h.Unread {
		a.out.Object(u, func() { a.out.Wrap("Unread: ", report.PrintableText(u.Advice())) })
	}
	for _, s := range h.Silent {
		a.out.Object(s, func() { a.out.Wrap("Silent: ", advice.Textf("%s.", report.PrintableText(s.Advice()))) })
	}
	for _, r := range h.Restarts {
		a.out.Object(r, func() { a.out.Wrap("Restarts: ", report.PrintableText(r.Advice())) })
	}
	for _, u := range h.Uncertain {
		a.callsStatus(u, len(sys.Databases)+len(sys.Unknown) > 1)
	}
	for _, w := range h.Order {
		a.orderStatus(w)
	}
	for _, r := range h.Recovering {
		a.out.Object(r, func() { a.out.Wrap("Recovery of ", report.PrintableText(r.Advice())) })
	}
	for _, c := range h.Missing {
		a.out.Object(map[string]reconcile.Compared{"missing_at": c}, func() {
			a.out.Wrap("Missing at "+report.Printable(c.Consumer)+": ", advice.Textf("at least %s never arrived. To list them: %s",
				plural(c.Missing, "sent message"), advice.Reconcile))
		})
	}

	if age := h.At.Sub(h.ComparedAt); !h.ComparedAt.IsZero() && age > time.Second {
		a.out.Linef("The check for lost messages ran %s ago.", report.Duration(age))
	}
	notices := h.Notices
	if !a.flags.json {
		notices = h.DistinctNotices()
	}
	for _, n := range notices {
		a.out.Object(n, func() { a.out.Wrap("Notice: ", advice.Textf("%s.", report.PrintableText(n.Advice()))) })
	}
	for _, c := range h.Caveats {
		if a.out.Wrap("Not known: ", advice.Textf("%s.", report.PrintableText(c.Text))); a.flags.json {
			a.stderr.Linef("sekali: not known: %s", c.Text)
		}
	}

	a.out.Linef("")
	a.headline(h)
}

func (a *app) headline(h health.Health) {
	a.out.Wrap("Status: ", advice.Prose(h.Headline()))
	a.problems(h.Problems())
}

// problems go to standard error, so that they are also seen with --json.
func (a *app) problems(all []problem.Problem) {
	for _, p := range all {
		a.stderr.Linef("sekali: problem: %s", p.Text.For(advice.CLI))
	}
}

// queues returns the broker that the operator named, or nil.
func (a *app) queues(ctx context.Context) (dlq.Broker, error) {
	if url, _ := a.brokerURL(); url == "" {
		return nil, nil
	}
	b, err := a.broker(ctx)
	if err != nil {
		return nil, err
	}
	return port.DepthsOf(b.port), nil
}

// outboxStatus prints what a service did not send.
func (a *app) outboxStatus(out health.OutboxHealth) {
	a.out.Object(out, func() {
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
		a.out.Wrap(system.Named("Outbox", out.Database)+": ", text)
		if out.Left != nil {
			a.out.Wrap("Left in "+system.NameOr(out.Database, "the database")+": ", advice.Prose(out.Left.String()))
		}
	})
}

// callsStatus prints how many calls of a consumer are uncertain.
func (a *app) callsStatus(u ledgers.UncertainCalls, severalInboxes bool) {
	next := advice.CallsList
	if severalInboxes {
		next = next.Flag("--in", u.Database)
	}

	a.out.Object(u, func() {
		a.out.Wrap(system.Named("Calls", u.Database)+": ", advice.Textf(
			"%s has %s, the oldest since %s. Find out whether they took effect: %s",
			report.Printable(u.Consumer), queues.AtLeast(u.Count, "uncertain call", u.Partial), report.Time(u.Since), next))
	})
}

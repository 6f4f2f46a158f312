package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/internal/port"
	"github.com/sekali-mq/sekali/internal/shell"
)

func (a *app) statusCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Begin here: stopped consumers and dead letters, since when and why",
		Long: `Shows each queue: whether its consumer runs, how many messages wait, how many are
retried after a failure, and how many are dead letters, in the dead letter queue and
in the table. Below, it says what is wrong, since when, and what to do next. It also
shows messages that wait in an outbox or for their turn, and uncertain calls.
With KeepSent, it reconciles the latest messages of each producer. It counts the tables
of --db and of all inboxes.

WAITING needs the URL of RabbitMQ or ActiveMQ, and RETRYING that of RabbitMQ: give
--broker, or set SEKALI_BROKER_URL. What is not known is shown as "?". A failing
message is retried for hours before it becomes a dead letter, so RETRYING shows a
problem first.

The commands that it suggests can change something: their --help says what. Above all,
collecting from a retry queue ends the automatic retries of its messages.

It exits with status 3 if something needs an operator. If a server is unreachable, it shows
the rest and exits with status 1. It never changes anything, and takes no message.`,
		Example: "  sekali status\n  sekali status --json",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			l, err := a.allLetters(c.Context(), a.lettersIfAny)
			if err != nil {
				return err
			}
			system := a.system(c.Context(), l).Reachable(c.Context())
			if system.Broker, err = a.queues(c.Context()); err != nil {
				if _, usage := errors.AsType[*exitError](err); usage {
					return err
				}
				system.Unknown = append(system.Unknown, ops.Unknown{What: ops.TheBroker, Err: err})
			}
			return a.status(system, system.Health(c.Context()))
		},
	}
}

// status prints the health of a system.
func (a *app) status(system *ops.System, h ops.Health) error {
	table := a.out.Table("QUEUE", "CONSUMER", "WAITING", "RETRYING", "DEAD")
	for _, q := range h.Queues {
		var waiting, retrying, dead any = "?", "?", "?"
		if !system.Lacks(ops.LettersTable) {
			dead = q.Dead()
		}
		if (q.MayHaveMore() || h.Lacks(ops.OwnLetters(q.Inbox))) && dead != "?" {
			dead = fmt.Sprint(dead, "+?")
		}
		if q.Broker != nil {
			waiting = q.Broker.Waiting
		}
		if q.Broker != nil && !q.Broker.RetriesUnknown {
			retrying = q.Broker.Retrying
		}
		table.Row(queueOut{q.Status, q.Tables}, q.Label(), cmp.Or(q.KnownState(), "?"), waiting, retrying, dead)
		a.notes(table, q)
	}
	table.End("No consumer is registered yet: a service registers its own when it starts.")
	if unasked := h.Unasked(); a.lacksAMQP(unasked) {
		a.out.Linef("The broker was not asked: set SEKALI_AMQP_URL to see what is in the queues.")
	} else if n := unasked.OnRabbitMQ(); n > 0 && len(h.Unknown) == 0 {
		a.out.Linef("Not counted: %s in other virtual hosts. Name their broker with --amqp.", plural(n, "queue"))
	}
	if !system.Lacks(ops.TheBroker) {
		for _, b := range h.Unasked().Others() {
			a.out.Wrap("Not counted: ", report.Printable(b.String())+".")
		}
	}

	for _, o := range h.Outboxes {
		a.outboxStatus(o)
	}
	for _, u := range h.Uncertain {
		a.callsStatus(u, len(system.Databases)+len(system.Unknown) > 1)
	}
	for _, w := range h.Order {
		a.orderStatus(w)
	}
	for _, r := range h.Recovering {
		a.out.Object(r, func() { a.out.Wrap("Recovery of ", report.Printable(r.String())) })
	}
	for _, c := range h.Missing {
		a.out.Object(map[string]ops.Compared{"missing_at": c}, func() {
			a.out.Wrap("Missing at "+report.Printable(c.Consumer)+": ", "at least "+plural(c.Missing, "sent message")+": sekali reconcile")
		})
	}

	a.problems(h.Problems())
	switch {
	case len(h.Unknown) > 0:
		return failf("the status is incomplete, see above")
	case len(h.Problems()) > 0:
		return leftf("something needs you, see above")
	}
	return nil
}

// queueOut is a queue in JSON.
type queueOut struct {
	dlq.Status

	Tables []ops.Share `json:"tables,omitempty"`
}

// notes say what is wrong with a queue, and what to do.
func (a *app) notes(table *report.Table, s ops.Queue) {
	own := ""
	if len(s.Tables) > 0 {
		own = s.Tables[0].In
	}
	s.Inbox = cmp.Or(s.Inbox, own) // where a queue without a consumer is collected
	since := ""
	if !s.Since.IsZero() {
		since = " since " + report.Time(s.Since)
	}
	switch s.KnownState() {
	case dlq.Runs, "":
		if s.Name == ops.Nameless {
			table.Notef("These letters do not say where they died. Before a redrive: %s",
				a.forTable(own, "sekali dlq edit ID --to QUEUE --why ..."))
		} else if s.Why != "" {
			table.Notef("Its letters get no verdict: %s", s.Why)
		}
	case dlq.PausedByOperator:
		table.Notef("Paused%s %s", since, s.Why)
		if s.Retired() {
			table.Notef("Its queue does not exist, so nothing waits.")
		} else {
			table.Notef("To continue: %s", ops.SuggestResume(s.Consumer))
		}
		if s.Broker != nil && s.Broker.Missing && s.Broker.Retrying > 0 {
			table.Notef("Its queue does not exist, so the messages in its retry queues cannot come back to it.")
		}
	case dlq.StoppedItself:
		table.Notef("Stopped by itself%s, in %d of %s: %s", since, s.Stopped, plural(s.Processes, "process"), s.Why)
	case dlq.Silent:
		table.Notef("Not heard of%s: %s", since, s.Why)
	case dlq.Absent:
		table.Notef("Nothing handles its messages%s: %s", since, s.Why)
		if s.Consumer != "" && s.Broker != nil && !s.Broker.RetriesUnknown && s.Broker.Waiting+s.Broker.Retrying == 0 && s.Dead() == 0 {
			table.Notef("If it is not needed any more: delete its queues, then %s",
				shell.Command("sekali pause", "--why ...", shell.Word(s.Consumer)))
		}
	}
	for _, share := range s.Shares() {
		a.letterNotes(table, share)
	}
	a.uncollected(table.Notef, s.Status)
	if s.Broker != nil && s.Broker.Retrying > 0 {
		table.Notef("Failed, tried again later: %s. The log of the service says why. To see them here, and send them yourself, end their automatic retries:", plural(s.Broker.Retrying, "message"))
		table.Notef("%s", a.forInbox(s.Inbox, ops.SuggestCollect("--until-empty", s.Broker.RetryQueues...)))
	}
}

// letterNotes say what one table has of a queue.
func (a *app) letterNotes(table *report.Table, s ops.Share) {
	if s.In != "" {
		table.Notef("In %s: %s", a.ownTable(s.In), plural(s.Letters, "dead letter"))
	}
	last := "the last one"
	if s.Uncollected() > 0 {
		last = "the last collected one"
	}
	table.Notef("Dying since %s, %s at %s. Most often (%d): %s", report.Time(s.DyingSince), last, report.Time(s.LastDeath), s.Top.Count, cause(s.Top.Reason, s.Top.Shape))
	table.Notef("Next: %s %d", a.forTable(s.In, "sekali dlq show"), s.Top.Example)
	if s.Parked > 0 {
		table.Notef("Parked: %s, which no redrive sends. When the cause is fixed:", plural(s.Parked, "dead letter"))
		table.Notef("%s --queue %s --state parked --why ...", a.forTable(s.In, "sekali dlq reopen"), shell.Word(s.Top.Queue))
	}
}

// uncollected prints how many dead letters are not in the table.
func (a *app) uncollected(notef func(format string, args ...any), s dlq.Status) {
	if s.Broker == nil {
		return
	}
	for _, queue := range sorted(s.Broker.DeadIn) {
		notef("Not collected yet: %s in %s", plural(s.Broker.DeadIn[queue], "dead letter"), queue)
		notef("Next: %s", a.forInbox(s.Inbox, ops.SuggestCollect("--until-empty", queue)))
	}
}

// problems go to standard error, so that they are also seen with --json.
func (a *app) problems(all []ops.Problem) {
	for _, p := range all {
		a.stderr.Linef("sekali: problem: %s", p.Text)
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
func (a *app) outboxStatus(out ops.OutboxHealth) {
	a.out.Object(out, func() {
		text := fmt.Sprintf("%s to be sent", plural(out.Waiting, "message"))
		if out.Waiting > 0 {
			text += ", the oldest since " + report.Time(out.Oldest)
		}
		if out.Relay == "" {
			text += "; no relay runs"
		}
		if len(out.Unrouted) > 0 {
			text += "; " + ops.UnroutedText(out.Unrouted)
		}
		if out.Aside > 0 {
			text += fmt.Sprintf("; %d were refused by the broker: %s", out.Aside, a.forInbox(out.Database, "sekali outbox list"))
		}
		a.out.Wrap("Outbox "+out.Database+": ", text)
	})
}

// callsStatus prints how many calls of a consumer are uncertain.
func (a *app) callsStatus(u ops.UncertainCalls, severalInboxes bool) {
	next := "sekali calls list"
	if severalInboxes {
		next += " --in " + shell.Word(u.Database)
	}

	a.out.Object(u, func() {
		a.out.Wrap("Calls "+u.Database+": ", fmt.Sprintf("%d uncertain of %s, the oldest since %s: %s",
			u.Count, report.Printable(u.Consumer), report.Time(u.Since), next))
	})
}

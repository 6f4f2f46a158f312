package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/shell"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *app) statusCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Begin here: what is stopped, what is dying, since when and why",
		Long: `Shows each queue: whether its consumer runs, how many messages wait, how many are
retried after a failure, and how many are dead letters, in the dead letter queue and
in the table. Below, it says what is wrong, since when, and what to do next. It also
shows messages that wait in an outbox, and calls to other services that are uncertain.

WAITING and RETRYING need the broker: give --amqp, or set SEKALI_AMQP_URL. A failing
message is retried for hours before it becomes a dead letter, so RETRYING shows a
problem first.

The commands that it suggests can change something: their --help says what. Above all,
collecting from a retry queue ends the automatic retries of its messages.

It ends with 3 if something needs an operator. It never changes anything, and takes
no message.`,
		Example: "  sekali status\n  sekali status --json",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			l, err := a.lettersIfAny(c.Context())
			if err != nil {
				return err
			}
			b, err := a.queues(c.Context())
			if err != nil {
				return err
			}
			all, err := l.Status(c.Context(), b)
			if err != nil {
				return l.explain(err)
			}
			table := a.out.Table("QUEUE", "CONSUMER", "WAITING", "RETRYING", "DEAD")
			troubles := 0
			for _, s := range all {
				var waiting, retrying any = "?", "?"
				if s.Broker != nil {
					waiting, retrying = s.Broker.Waiting, s.Broker.Retrying
				}
				table.Row(s, nameIn(b, s.Queue), s.State, waiting, retrying, s.Dead())
				if s.State != dlq.Runs && !retired(s) || s.Dead() > 0 {
					troubles++
				}
				notes(table, s)
			}
			table.End("No consumer is registered yet: a service registers its own when it starts.")
			if b == nil {
				a.out.Linef("The broker was not asked: set SEKALI_AMQP_URL to see what is in the queues.")
			}
			for _, o := range l.inboxes {
				trouble, err := a.outboxStatus(c.Context(), o)
				if err != nil {
					return err
				}
				troubles += trouble
				next := "sekali calls list"
				if len(l.inboxes) > 1 {
					next += " --in " + shell.Word(o.name)
				}
				if trouble, err = a.callsStatus(c.Context(), o, next); err != nil {
					return err
				}
				troubles += trouble
			}
			if troubles > 0 {
				return leftf("something needs you, see above")
			}
			return nil
		},
	}
}

// nameIn returns the name of a queue as the broker knows it, if it is in the same virtual host.
func nameIn(b dlq.Broker, queue string) string {
	if b == nil {
		return queue
	}
	return strings.TrimPrefix(queue, letter.QueueName(b.VirtualHost(), ""))
}

// retired reports whether an operator has paused the consumer, and its queue was deleted. Messages in its retry queues
// have nowhere to go then, so they need the operator.
func retired(s dlq.Status) bool {
	return s.State == dlq.PausedByOperator && s.Broker != nil && s.Broker.Missing && s.Broker.Retrying == 0
}

// notes say what is wrong with a queue, and what to do.
func notes(table *report.Table, s dlq.Status) {
	since := ""
	if !s.Since.IsZero() {
		since = " since " + report.Time(s.Since)
	}
	switch s.State {
	case dlq.Runs:
	case dlq.PausedByOperator:
		table.Notef("Paused%s %s", since, s.Why)
		if retired(s) {
			table.Notef("Its queue does not exist, so nothing waits.")
		} else {
			table.Notef("To continue: %s", suggestResume(s.Consumer))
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
		if s.Consumer != "" && s.Broker != nil && s.Broker.Waiting+s.Broker.Retrying == 0 && s.Dead() == 0 {
			table.Notef("If it is not needed any more: delete its queues, then %s",
				shell.Command("sekali pause", "--why ...", shell.Word(s.Consumer)))
		}
	}
	if s.Letters > 0 {
		last := "the last one"
		if s.Uncollected() > 0 {
			last = "the last collected one"
		}
		table.Notef("Dying since %s, %s at %s. Most often (%d): %s", report.Time(s.DyingSince), last, report.Time(s.LastDeath), s.Top.Count, cause(s.Top.Reason, s.Top.Shape))
		table.Notef("Next: sekali dlq show %d", s.Top.Example)
	}
	if s.Parked > 0 {
		table.Notef("Parked: %s, which no redrive sends. When the cause is fixed:", plural(s.Parked, "dead letter"))
		table.Notef("sekali dlq reopen --queue %s --state parked --why ...", shell.Word(s.Top.Queue))
	}
	uncollected(table.Notef, s)
	if s.Broker != nil && s.Broker.Retrying > 0 {
		table.Notef("Failed, tried again later: %s. The log of the service says why. To see them here, and send them yourself, end their automatic retries:", plural(s.Broker.Retrying, "message"))
		table.Notef("%s", suggestCollect("--until-empty", s.Broker.RetryQueues...))
	}
}

// uncollected prints how many dead letters are not in the table.
func uncollected(notef func(format string, args ...any), s dlq.Status) {
	if n := s.Uncollected(); n > 0 {
		notef("Not collected yet: %s in %s", plural(n, "dead letter"), s.Broker.DeadLetterQueue)
		notef("Next: %s", suggestCollect("--until-empty", s.Broker.DeadLetterQueue))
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
	return b.conn, nil
}

// asideLimit is how far the messages that were set aside are counted.
const asideLimit = 1000

// outboxStatus prints what a service did not send. It prints nothing if there is no outbox.
func (a *app) outboxStatus(ctx context.Context, in openInbox) (troubles int, err error) {
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	o, err := outbox.Open(limited, in.db, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.logger()})
	if errors.Is(err, outbox.ErrNoTable) {
		return 0, nil
	}
	out := struct {
		Outbox  string    `json:"outbox"`
		Waiting int64     `json:"waiting"`
		Oldest  time.Time `json:"oldest,omitzero"`
		Aside   int       `json:"aside"`
		Relay   string    `json:"relay"`
	}{Outbox: in.name}
	var aside []outbox.Aside
	if err == nil {
		out.Waiting, out.Oldest, err = o.Waiting(limited)
	}
	if err == nil {
		aside, err = o.Aside(limited, 0, asideLimit)
	}
	if err == nil {
		out.Relay, err = o.Target(limited)
	}
	if err != nil {
		return 0, in.source.Explain(err)
	}
	out.Aside = len(aside)
	a.out.Object(out, func() {
		text := fmt.Sprintf("%s to be sent", plural(out.Waiting, "message"))
		if out.Waiting > 0 {
			text += ", the oldest since " + report.Time(out.Oldest)
		}
		if out.Relay == "" {
			text += "; no relay runs"
		}
		if out.Aside > 0 {
			text += fmt.Sprintf("; %d were refused by the broker: sekali outbox list", out.Aside)
		}
		a.out.Wrap("Outbox "+in.name+": ", text)
	})
	if out.Aside > 0 || out.Waiting > 0 && out.Relay == "" {
		troubles = 1
	}
	return troubles, nil
}

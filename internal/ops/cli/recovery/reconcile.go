package recovery

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/brokers"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const reconcileLong = `Compares the messages that services with KeepSent have sent with what each consumer has:
claims, dead letters, held and skipped messages. It lists those that are missing, as after
a restore or the loss of a queue. It never changes a database.

Give the databases of producers and consumers with --inbox, and the broker's URL so that
it can count the queues. --in chooses the consumers of one database.

A message that may still be on its way counts as possibly queued, with the reason. If a
consumer runs, a message is missing once --grace has passed since the consumer
handled a later message, or became idle. If it
is stopped, the broker's count decides at once. A crash returns older messages to the
queue: --peek N reads the queue to tell them from lost ones, and N must exceed the consumer's
prefetch. The number of missing messages is exact without --peek. A broker that cannot count shows a
loss only after later traffic.

The period begins at the consumer's horizon: its first registration, unless a purge or an
operator has moved it. If a queue has bindings that its service does not declare, name
their topics with --topic.

It exits with status 3 if a message is missing or a claim is split, and with 1 if
something is unreachable or no chosen consumer can be compared.`

// selection is the flags that choose consumers and sent messages.
type selection struct {
	reconcile.Selection

	since, until string
}

func (s *selection) register(c *cobra.Command) {
	fs := c.Flags()
	fs.StringArrayVar(&s.Topics, "topic", nil, "compare with this `topic` instead of the declared ones; can be repeated")
	fs.StringArrayVar(&s.From, "from", nil, "take only what the inbox with this `name` has sent, to any broker; NAME/PUBLISHER for one Watermill publisher; can be repeated")
	fs.StringVar(&s.since, "since", "", "only messages sent since this `time`, such as \"2h ago\"")
	fs.StringVar(&s.until, "until", "", "only messages sent before this `time`, such as \"2h ago\"")
	s.Grace = reconcile.DefaultGrace
	fs.Var((*usage.Duration)(&s.Grace), "grace", "how long a running consumer may take before its message counts as missing")
}

func (s *selection) read(a *app, args []string) (err error) {
	if s.Database = a.Flags.In; len(args) > 0 {
		s.Consumer = args[0]
	}
	read := func(flag, text string) time.Time {
		at, wrong := input.ParseTime(text, time.Now(), time.UTC)
		if text != "" && wrong != nil {
			err = exit.Usagef("%s: %s", flag, wrong)
		}
		return at
	}

	switch s.Since, s.Until = read("--since", s.since), read("--until", s.until); {
	case err != nil:
	case s.Grace <= 0:
		return exit.Usagef("--grace is %s: must be positive", s.Grace)
	case len(s.Topics) > 0 && s.Consumer == "":
		return exit.Usagef("--topic belongs to one consumer: name it")
	case !s.Until.IsZero() && !s.Since.Before(s.Until):
		return exit.Usagef("--since must be before --until")
	}

	return err
}

// atMostConsumer accepts the name of a consumer, or nothing.
func atMostConsumer(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}

	return usage.Exactly("CONSUMER")(c, args)
}

func (a *app) reconcileCommand() *cobra.Command {
	var sel selection
	var limit int
	c := &cobra.Command{
		Use:   "reconcile [CONSUMER]",
		Short: "List sent messages that a consumer does not have",
		Long:  reconcileLong,
		Example: `  sekali reconcile
  sekali reconcile orders.placed.stock --since "2h ago" --json`,
		Args: atMostConsumer,
		RunE: func(c *cobra.Command, args []string) error {
			if err := sel.read(a, args); err != nil {
				return err
			}
			if limit < 0 || sel.Peek < 0 {
				return exit.Usagef("--limit and --peek must not be negative")
			}
			if a.Flags.JSON && !c.Flags().Changed("limit") {
				limit = 0
			}
			return a.reconcile(c.Context(), sel.Selection, int64(limit))
		},
	}
	sel.register(c)
	c.Flags().IntVar(&sel.Peek, "peek", 0, "read so many messages of a stopped consumer's queue, and return them; each counts as a delivery; not on Kafka")
	c.Flags().IntVar(&limit, "limit", 100, "list at most so many messages, and count all; 0 means no limit, as with --json")

	return c
}

// wholeSystem opens all inboxes, also with --in, because the others are producers. It goes on without those that do not
// answer. The broker is nil if none is named.
func (a *app) wholeSystem(ctx context.Context) (*system.System, *brokers.Broker, error) {
	if _, err := a.GivenInboxes(); err != nil { // checks --in
		return nil, nil, err
	}
	defer func(in string) { a.Flags.In = in }(a.Flags.In)
	a.Flags.In, a.Tolerant = "", true

	b, err := brokers.Named(a.App)
	if err != nil {
		return nil, nil, err
	}

	if _, err := databases.Sources(a.App); err != nil && !a.HasDB() {
		return nil, nil, err
	}
	l, err := databases.OpenLetters(ctx, a.App)
	if err != nil && !errors.Is(err, sqldb.ErrNoLettersTable) {
		return nil, nil, err
	}

	s := systems.Open(ctx, a.App, l)
	systems.AddProducers(ctx, a.App, s)
	if b == nil {
		return s, nil, nil
	}
	if err := b.Connect(ctx); err != nil {
		s.AddUnknown(system.TheBroker, "", err)
		return s, nil, nil
	}
	s.SetTransport(b.Port)

	return s, b, nil
}

func (a *app) reconcile(ctx context.Context, sel reconcile.Selection, limit int64) error {
	system, _, err := a.wholeSystem(ctx)
	if err != nil {
		return err
	}

	sel.Database, sel.From = databases.FirstNames(a.App, sel.Database)[0], databases.FirstNames(a.App, sel.From...)

	var listed int64
	var last reconcile.MissingMessage
	r, err := reconcile.Run(ctx, system, sel, func(m reconcile.MissingMessage) error {
		if limit == 0 || listed < limit {
			a.Out.Object(m, func() { a.printMissing(m, last) })
			listed, last = listed+1, m
		}
		return a.Out.Err()
	})
	if err != nil {
		return err
	}

	if n := r.Total().Missing - listed; n > 0 {
		a.Stderr.Linef("sekali: %d more are not listed: give --limit 0", n)
	}
	for _, c := range r.Consumers {
		a.Out.Object(c, func() { a.printCompared(c, tallyText(c), true) })
	}
	a.printProducers(r.Producers)

	return a.reconciled(r, sel)
}

// printMissing prints no table, because that would cut the IDs.
func (a *app) printMissing(m, before reconcile.MissingMessage) {
	if m.Consumer != before.Consumer || m.Database != before.Database {
		a.Out.Linef("Missing at %s:", report.Printable(m.Consumer))
	}

	id := m.EventID
	if m.Key != "" && m.Key != id {
		id += "  key " + m.Key
	}
	a.Out.Linef("  %s  %s  %s", report.Time(m.SentAt), report.Printable(m.Topic), report.Printable(id))
}

// reconciled returns the exit status.
func (a *app) reconciled(r reconcile.Reconciliation, sel reconcile.Selection) error {
	databases.WarnUnknown(a.App, r.Unknown)

	var problems []advice.Text
	for _, p := range r.Problems() {
		problems = append(problems, p.Text)
	}
	compared := 0
	for _, c := range r.Consumers {
		if c.NotCompared == nil {
			compared++
		}
	}

	switch {
	case len(r.Unknown) > 0:
		return databases.ErrIncomplete
	case len(problems) == 1:
		return exit.Leftf("%s", problems[0])
	case len(problems) > 0:
		return exit.Leftf("several consumers need an operator, see above; to send all that is missing: %s",
			advice.Replay.Why())
	case r.AllRetired:
		a.Stderr.Linef("sekali: all consumers are retired, so there is nothing to compare")
	case compared == 0 && sel.Consumer != "":
		return exit.Failf("%s was not compared: %s", sel.Consumer, r.Consumers[0].NotCompared)
	case compared == 0:
		return exit.Failf("no consumer was compared: give the consumers' databases, and set KeepSent in their services")
	}

	return nil
}

// tallyText names the numbers that are not 0, and always the missing ones.
func tallyText(c reconcile.Compared) string {
	parts := []string{fmt.Sprintf("%d sent since %s", c.Sent, report.Time(c.Since))}
	for _, part := range []struct {
		n    int64
		what string
	}{
		{c.Processed, "processed"}, {c.Dead, "dead"}, {c.Held, "held"}, {c.Skipped, "skipped"}, {c.Expired, "expired"},
		{c.Split, "split"}, {c.Purged, "possibly purged"}, {c.Retrying, "retrying"}, {c.Queued, "possibly queued"},
	} {
		if part.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}

	return fmt.Sprintf("%s, %d missing", strings.Join(parts, ", "), c.Missing)
}

func (a *app) printCompared(c reconcile.Compared, summary string, fix bool) {
	name := report.Printable(c.Consumer) + " (" + report.Printable(c.Database) + ")"
	if c.NotCompared != nil {
		a.Out.Linef("%s: not compared: %s", name, report.PrintableText(c.NotCompared))
		return
	}

	a.Out.Linef("%s: %s", name, summary)
	for _, remark := range c.Remarks() {
		a.Out.Linef("  %s", report.PrintableText(remark))
	}
	if fix && c.Fix != nil {
		a.Out.Linef("  if its database was restored: %s", advice.Recover.With(c.Database).Why())
		a.Out.Linef("  if the broker lost its queues: %s", advice.Recover.Flags("--lost-broker").Why())
		a.Out.Linef("  otherwise, to send them: %s", report.PrintableText(c.Fix))
	}
}

func (a *app) printProducers(all []reconcile.Producer) {
	for _, p := range all {
		a.Out.Object(p, func() {
			if name := report.Printable(p.Database); p.Oldest.IsZero() {
				a.Out.Linef("%s has no sent message on record: it has sent none lately, or lacks KeepSent", name)
			} else {
				a.Out.Linef("%s keeps what it has sent since %s", name, report.Time(p.Oldest))
			}
			if len(p.Unread) > 0 {
				a.Out.Linef("  no known consumer reads %s", report.Printable(strings.Join(p.Unread, ", ")))
			}
		})
	}
}

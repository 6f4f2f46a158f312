package inbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/claims"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) inboxForget() *cobra.Command {
	return &cobra.Command{
		Use:   "forget CONSUMER KEY --why TEXT",
		Short: "Forget one claim, so that the next copy runs again",
		Long: `Deletes the claim of one key. For this consumer, the message was then never
processed. The next copy runs, no matter if a redrive, the producer or the broker
sends it. It refuses a consumer that makes calls. At an ordered consumer, the copy
becomes a dead letter, because its number is used.

Do this if you know that the work was not done, or was undone: after the writes of a
split claim were removed, or if a correction must run again. It never undoes what
the handler wrote, and sends nothing.`,
		Example: `  sekali inbox forget orders.stock order-4711 --why "rolled back by hand, ticket 881"
  sekali dlq redrive --key order-4711 --why "cleaned up"`,
		Args: usage.Exactly("CONSUMER", "KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			note, err := a.Note()
			if err != nil {
				return err
			}
			o, consumer, err := databases.Consumer(c.Context(), a.App, args[0])
			if err != nil {
				return err
			}
			d := system.NewDatabase(system.Stores{Name: o.Name, Inbox: o.Box, Explain: o.Source.Explain})
			record, err := claims.PlanForget(c.Context(), d, consumer, args[1])
			if err != nil {
				return exit.FailIfRefused(err)
			}

			claim := record.Claim
			if err := a.Ask(c.Context(), "This forgets that "+consumer.Name+" processed "+claim.Key); err != nil {
				return err
			}
			if err := claims.Forget(c.Context(), d, record, note); err != nil {
				return exit.FailIfRefused(err)
			}
			a.Out.Object(views.NewClaimOut(o.Name, record), func() {
				a.Out.Linef("Forgotten: %s of %s (it was %s).", report.Printable(claim.Key), consumer.Name, views.Describe(record))
				a.Out.Linef("Next: the next copy runs again. To send its dead letter: %s",
					advice.DLQRedrive.KeyFlag(claim.Key).Why())
			})
			return nil
		},
	}
}

func (a *app) inboxPurge() *cobra.Command {
	var o inbox.PurgeOptions
	c := &cobra.Command{
		Use:   "purge CONSUMER --keep DURATION --why TEXT",
		Short: "Delete claims that are older than necessary",
		Long: `Deletes the claims of a consumer that are older than --keep, in small steps, while
the services run. Keep claims for longer than any copy of a message can take to
arrive: the longest wait in a queue, retries, the time in which producers send
again, and the age of the oldest dead letter.

It keeps the claims that open dead letters need, in all given databases: all claims,
if the key rule is a func: and an open letter has no key. A split claim stays only
while an open letter or a held message needs it, or if there is no table of dead
letters. Interrupt it at any time: the next call continues.

Duplicates wait in the queue during a pause or an outage of the consumer. So it
counts --keep back from the beginning of that time, until the queue was seen empty
or the consumer has worked for another --keep. It also counts back from the oldest
message that waits in the database. A retired consumer is exempt.

It deletes nothing while the broker (--broker) has uncollected dead letters. If --keep
is shorter than the default retry window, it asks, and a script needs --yes.`,
		Example: `  sekali inbox purge orders.stock --keep 30d --why "monthly"`,
		Args:    usage.Exactly("CONSUMER"),
	}
	c.Flags().Var((*usage.Duration)(&o.Keep), "keep", "younger claims stay (required), as in 30d")
	c.Flags().BoolVar(&o.IgnoreOutages, "ignore-outages", false, "count --keep back from now; queued duplicates may then run again")
	c.RunE = func(c *cobra.Command, args []string) error {
		if o.Keep <= 0 {
			return exit.Usagef("--keep is missing: say how old a claim must be, as in --keep 30d")
		}
		var err error
		if o.Note, err = a.Note(); err != nil {
			return err
		}
		in, consumer, err := databases.Consumer(c.Context(), a.App, args[0])
		if err != nil {
			return err
		}
		if err := choice.ConfirmKeep(c.Context(), a.App, o.Keep); err != nil {
			return err
		}
		retired, _ := inboxlink.Retired(c.Context(), in.Box) // after an error, the purge only retains more
		o.IgnoreOutages = o.IgnoreOutages || retired.Has(consumer.Name)
		l, err := databases.OpenLetters(c.Context(), a.App)
		switch {
		case err == nil:
			if o.Stay, err = claims.Needs(&l.System, consumer); err != nil {
				return exit.Failf("%w", err)
			}
			if err := choice.AllCollected(c.Context(), a.App, l, consumer.Name); err != nil {
				return err
			}
		case errors.Is(err, sqldb.ErrNoLettersTable) && !a.HasDB():
			a.Stderr.Linef("sekali: warning: there are no dead letters in %s, so claims that dead letters need are not kept (name their database with --db)", in.Source)
		default:
			return err
		}
		if a.CanAsk() && !a.Flags.Yes {
			o.Until, err = a.askPurge(c.Context(), in, consumer, o)
			if err != nil {
				return err
			}
		}
		return a.purge(c.Context(), in, consumer, o)
	}
	return c
}

// askPurge says how many claims would be deleted, and what that means. It returns the cut-off that it has shown.
func (a *app) askPurge(ctx context.Context, in databases.Inbox, consumer inbox.Consumer, o inbox.PurgeOptions) (time.Time, error) {
	show, end := a.Stderr.Progress("counting claims")
	o.DryRun, o.Pause, o.Note, o.Progress = true, -1, inbox.Note{}, func(p inbox.Purged) { show(p.Looked, 0) }
	would, err := in.Box.Purge(ctx, consumer.Name, o)
	end()
	if err != nil {
		return time.Time{}, in.Source.Explain(err)
	}
	more := ""
	if would.Deleted > 0 {
		if more, err = a.consequences(ctx, in, consumer, &would.Cutoff); err != nil {
			return time.Time{}, err
		}
	}
	question := fmt.Sprintf("This deletes %s of %s, older than %s (before %s). If another copy of one of these messages "+
		"comes, it runs again%s", advice.Plural(would.Deleted, "claim"), consumer.Name, report.Duration(o.Keep), report.Time(would.Cutoff), more)

	return would.Cutoff, a.Confirm(ctx, question)
}

// consequences says in numbers what follows if the horizon of a consumer moves, or its key rule changes.
func (a *app) consequences(ctx context.Context, in databases.Inbox, consumer inbox.Consumer, horizon *time.Time) (string, error) {
	if horizon == nil {
		s, err := in.Box.Stats(ctx, consumer.Name)
		return ". There are " + advice.Plural(s.Claims, "claim"), in.Source.Explain(err)
	}
	l, err := databases.OpenLetters(ctx, a.App)
	if errors.Is(err, sqldb.ErrNoLettersTable) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	n, err := claims.Unproven(ctx, &l.System, in.Name, consumer.Name, *horizon)
	if err != nil {
		return "", l.Explain(err)
	}
	if n == 0 {
		return "", nil
	}
	return fmt.Sprintf(". Nothing proves any more that %s were not processed, so a redrive leaves them to you", advice.Plural(n, "dead letter")), nil
}

func (a *app) purge(ctx context.Context, in databases.Inbox, consumer inbox.Consumer, o inbox.PurgeOptions) error {
	show, end := a.Stderr.Progress("claims looked at")
	o.Progress = func(p inbox.Purged) { show(p.Looked, 0) }
	got, err := in.Box.Purge(ctx, consumer.Name, o)
	end()
	interrupted := err != nil && ctx.Err() != nil
	if err != nil && !interrupted && got.Deleted > 0 {
		return fmt.Errorf("at least %s deleted, and the same command continues: %w",
			advice.Plural(got.Deleted, "claim"), in.Source.Explain(err))
	}
	if err != nil && !interrupted {
		return in.Source.Explain(err)
	}
	a.Out.Object(struct {
		Inbox    string `json:"inbox"`
		Consumer string `json:"consumer"`
		inbox.Purged
		Complete bool `json:"complete"`
	}{in.Name, consumer.Name, got, !got.Busy && !interrupted}, func() {
		a.Out.Linef("Deleted %s of %s, of %d looked at.", advice.Plural(got.Deleted, "claim"), consumer.Name, got.Looked)
		if got.Kept > 0 {
			a.Out.Linef("Kept for open dead letters: %d (with those for held messages).", got.Kept)
		}
		if got.Splits > 0 {
			a.Out.Linef("Kept %s; see their dead letters: %s",
				advice.Plural(got.Splits, "split claim"), advice.DLQList.Flag("--verdict", "split"))
		}
		if !got.OutageSince.IsZero() {
			a.Out.Linef("Counted --keep back from %s, when a pause or an outage began. "+
				"If no duplicates can be queued, add --ignore-outages.", report.Time(got.OutageSince))
		}
		if !got.QueuedSince.IsZero() {
			a.Out.Linef("Counted --keep back from %s, when the oldest waiting message was stored: see %s",
				report.Time(got.QueuedSince), advice.RetriesList)
		}
		a.Out.Linef("Horizon: %s. A missing claim of older work proves nothing from now on.", report.Time(got.Horizon))
	})
	switch {
	case interrupted:
		return exit.Leftf("interrupted: older claims are left; the same command continues")
	case got.Busy:
		return exit.Leftf("another purge of %s is running: it deletes the rest; if it does not, run this again", consumer.Name)
	}
	return nil
}

func (a *app) inboxCopyClaims() *cobra.Command {
	return &cobra.Command{
		Use:   "copy-claims FROM TO --why TEXT",
		Short: "Repair a handler that has started under a new name",
		Long: `If a handler's topic or queue is renamed in the code alone, its consumer TO starts
without the claims of FROM, and runs duplicates of earlier messages. This gives TO
the claims that it lacks. TO may keep running, and the command can be repeated.

TO then skips every message that FROM has processed, so both must be the same
handler. It never deletes a claim, and does not undo duplicates that have run.
Before the new name has started, use sekali inbox rename instead.

First copy from the old name to the new one, and switch the producers. If the old
queue has messages left, stop the service, copy back, and let the old version finish
them; then stop it, repeat the first copy, and start the new version. Last, retire
the old name with sekali inbox retire.`,
		Example: `  sekali inbox copy-claims orders.stock sales.stock --why "the topic was renamed"`,
		Args:    usage.Exactly("FROM", "TO"),
		RunE:    func(c *cobra.Command, args []string) error { return a.copyClaims(c.Context(), args[0], args[1]) },
	}
}

func (a *app) copyClaims(ctx context.Context, fromName, toName string) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	o, from, err := databases.Consumer(ctx, a.App, fromName)
	if err != nil {
		return err
	}
	other, to, err := databases.Consumer(ctx, a.App, toName)
	if err != nil {
		return err
	}
	if o.Name != other.Name {
		return exit.Failf("%s is in inbox %s, and %s in %s: a claim stays in the database of its effects",
			from.Name, o.Name, to.Name, other.Name)
	}

	d := system.NewDatabase(system.Stores{Name: o.Name, Inbox: o.Box, Explain: o.Source.Explain})
	if err := claims.CheckCopy(ctx, d, from, to); err != nil {
		return exit.FailIfRefused(err)
	}
	if err := a.Confirm(ctx, fmt.Sprintf("%s will skip every message that %s has processed", to.Name, from.Name)); err != nil {
		return err
	}
	copied, err := claims.Copy(ctx, d, from, to, note)
	if err != nil {
		return exit.FailIfRefused(err)
	}

	a.Out.Object(ClaimsGivenOut{o.Name, from.Name, to.Name, copied}, func() {
		for _, line := range []advice.Text{
			advice.Textf("Copied %s from %s to %s.", advice.Plural(copied, "claim"), from.Name, to.Name),
			advice.Textf("Next: start the version with %s, unless it runs.", to.Name),
			advice.Textf("Before %s runs again, stop the service, and copy back:", from.Name),
			advice.Textf("  %s", advice.InboxCopyClaims.With(to.Name, from.Name).Why()),
			advice.Textf("For all steps of the repair, see %s", advice.InboxCopyClaims.Flags("--help")),
		} {
			a.Out.Linef("%s", report.PrintableText(line))
		}
	})

	return nil
}

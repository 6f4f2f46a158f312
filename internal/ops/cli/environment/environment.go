// Package environment has the command that shows and changes the environment of a database.
package environment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali environment".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).environmentCommand() }

func (a *app) environmentCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "environment [--original | --discard | NAME | --clear]",
		Short: "Decide about the work in a copied database, or change its environment",
		Long: `Shows whether the database may be a copy, the environment that services have
stored from their Config.Environment, and the work that waits in it.

On a copy, services withhold the events, timers, retries and redrives that were
waiting before, and commands that would run stored work are refused. A restored
dump, pg_upgrade and a logical move look like a copy, too, unless a service ran
through them. Decide before or after the start; services obey within seconds:
  --original  it replaces the original: the work runs, with payments and emails
  --discard   it is a copy: the work is deleted

A service with another Config.Environment does not start on the database. NAME
and --clear change that mark. They never delete a message or stop an instance.

Each change needs --why and a confirmation.`,
		Example: `  sekali environment
  sekali environment --original --why "upgraded to PostgreSQL 18"
  sekali environment --discard --why "a copy for the load test"
  sekali environment staging --why "a copy for the load test"`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return usage.Exactly("NAME")(c, args)
		},
	}
	clears := c.Flags().Bool("clear", false, "remove the mark; the next start with an Environment stores a new one")
	original := c.Flags().Bool("original", false, "let the withheld work run, because this database replaces the original")
	discards := c.Flags().Bool("discard", false, "delete the withheld work, because this database is a copy")
	c.RunE = func(c *cobra.Command, args []string) error {
		changes := slices.DeleteFunc([]bool{*original, *discards, *clears, len(args) > 0}, func(given bool) bool { return !given })
		switch {
		case len(changes) > 1:
			return exit.Usagef("--original, --discard, NAME and --clear: choose one")
		case *original:
			return a.decideWithheld(c.Context(), environment.Original)
		case *discards:
			return a.decideWithheld(c.Context(), environment.Discard)
		case *clears:
			return a.changeEnvironment(c.Context(), "")
		case len(args) > 0:
			return a.changeEnvironment(c.Context(), args[0])
		}

		return a.showEnvironment(c.Context())
	}

	return c
}

// markedDatabase is a database with its mark and its waiting work.
type markedDatabase struct {
	outbox  *databases.Outbox
	mark    environment.Mark
	waiting environment.Waiting
	finding environment.Finding
}

func (a *app) readEnvironment(ctx context.Context) (d markedDatabase, err error) {
	if d.outbox, err = databases.OutboxOf(ctx, a.App, outbox.Config{}); err != nil {
		return d, err
	}

	d.mark, err = environment.Read(ctx, databases.OutboxDB(d.outbox))
	if err == nil {
		d.waiting, err = environment.CountWaiting(ctx, databases.OutboxDB(d.outbox))
	}
	if err == nil {
		d.finding, err = environment.Inspect(ctx, databases.OutboxDB(d.outbox))
	}

	return d, d.outbox.Source.Explain(err)
}

func (a *app) decideWithheld(ctx context.Context, decision environment.Decision) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	d, err := a.readEnvironment(ctx)
	if err != nil {
		return err
	}

	// With nothing withheld, --original still has an effect: it accepts a new server before the services start on it.
	question := fmt.Sprintf("This declares %s to be the original, so its services run all waiting work, including payments "+
		"and emails: %s", d.outbox.Source, d.waiting.Summary())
	if decision == environment.Discard {
		if !d.finding.NeedsDecision() {
			a.Stderr.Linef("sekali: nothing is withheld, so nothing was deleted. A snapshot shows as a copy only " +
				"after its service has started.")
			a.printEnvironment(d)
			return nil
		}
		question = fmt.Sprintf("This deletes the withheld work of %s for good: %s", d.outbox.Source, d.finding.Work.Summary())
		if failed := d.finding.Failed.Summary(); failed != "" {
			question += ". It keeps the failed work, which operators can then send again: " + failed
		}
	}
	if err := a.Confirm(ctx, question); err != nil {
		return err
	}
	if err := environment.Decide(ctx, databases.OutboxDB(d.outbox), d.finding, decision, note); err != nil {
		return d.outbox.Source.Explain(err)
	}

	if decision == environment.Discard {
		a.Out.Linef("Deleted the withheld work.")
	} else if d.finding.NeedsDecision() {
		a.Out.Linef("Released the withheld work.")
	}
	if err := a.showEnvironment(ctx); err != nil {
		return fmt.Errorf("the decision is stored, but the new state cannot be read: %w", err)
	}

	return nil
}

func (a *app) showEnvironment(ctx context.Context) error {
	d, err := a.readEnvironment(ctx)
	if err == nil {
		a.printEnvironment(d)
	}

	return err
}

func (a *app) changeEnvironment(ctx context.Context, to string) error {
	if err := environment.CheckName(to); err != nil {
		return exit.Usagef("NAME is %q: %s", to, err)
	}
	note, err := a.Note()
	if err != nil {
		return err
	}
	d, err := a.readEnvironment(ctx)
	if err != nil {
		return err
	}

	if from := d.mark.Name; from != to {
		question := fmt.Sprintf("This changes the environment of %s from %s to %s. Its services can then start, and run what waits, unless they withhold it: %s",
			d.outbox.Source, cmp.Or(from, "none"), cmp.Or(to, "none"), describeWaiting(d.waiting))
		if err := a.Confirm(ctx, question); err != nil {
			return err
		}
		if d.mark, err = environment.Change(ctx, databases.OutboxDB(d.outbox), from, to, note); err != nil {
			return d.outbox.Source.Explain(err)
		}
		a.Out.Linef("Changed the environment from %s to %s.", cmp.Or(from, "none"), cmp.Or(to, "none"))
	}

	a.printEnvironment(d)
	return nil
}

func (a *app) printEnvironment(d markedDatabase) {
	var undecided *environment.Finding
	if d.finding.NeedsDecision() {
		undecided = &d.finding
	}

	a.Out.Object(struct {
		Environment string               `json:"environment"`
		Services    []string             `json:"services,omitempty"`
		Waiting     environment.Waiting  `json:"waiting"`
		Copy        *environment.Finding `json:"copy,omitempty"`
	}{d.mark.Name, d.mark.Services, d.waiting, undecided}, func() {
		a.Out.Fields(
			"Environment", cmp.Or(d.mark.Name, "none"),
			"Required of", cmp.Or(strings.Join(d.mark.Services, ", "), "no service"),
			"Waiting", describeWaiting(d.waiting),
			"Withheld", d.finding.Work.Summary())
		if undecided != nil {
			a.Out.Linef("Decide: %s", undecided.Advice(""))
		}
	})
}

func describeWaiting(w environment.Waiting) string {
	return strings.Join([]string{
		advice.Plural(w.Events, "unsent event"), advice.Plural(w.Timers, "timer"), advice.Plural(w.Queued, "queued message"),
		advice.Plural(w.Held, "held message"), advice.Plural(w.Calls, "unfinished call"), advice.Plural(w.Redrives, "unfinished redrive"),
	}, ", ")
}

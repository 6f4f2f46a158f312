package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/environment"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *app) environmentCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "environment [NAME | --clear]",
		Short: "Show or change the environment that a database belongs to",
		Long: `Shows the environment that services have stored from their Config.Environment, and
counts the work that waits in the database. A service of another environment does not
start on this database, or on a copy of it.

With NAME or --clear, it changes that mark, which needs --why and a confirmation. The
services that can start afterwards run all waiting work, including payments and emails.
To prevent that on a copy, empty Sekali's tables instead.

It never deletes a message, and never stops a running instance.`,
		Example: `  sekali environment
  sekali environment staging --why "a copy for the load test"`,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return exactly("NAME")(c, args)
		},
	}
	clears := c.Flags().Bool("clear", false, "remove the mark; the next start with an Environment stores a new one")
	c.RunE = func(c *cobra.Command, args []string) error {
		switch {
		case *clears && len(args) > 0:
			return usagef("NAME and --clear: choose one")
		case *clears:
			return a.changeEnvironment(c.Context(), "")
		case len(args) > 0:
			return a.changeEnvironment(c.Context(), args[0])
		}

		found, err := a.readEnvironment(c.Context())
		if err == nil {
			a.printEnvironment(found)
		}
		return err
	}

	return c
}

// markedDatabase is a database with its mark and its waiting work.
type markedDatabase struct {
	outbox  *openOutbox
	mark    environment.Mark
	waiting environment.Waiting
}

func outboxDB(o *openOutbox) *sqldb.DB { return outboxlink.Of(o.table).Recovery.Outbox }

func (a *app) readEnvironment(ctx context.Context) (d markedDatabase, err error) {
	if d.outbox, err = a.outboxOf(ctx, outbox.Config{}); err != nil {
		return d, err
	}

	d.mark, err = environment.Read(ctx, outboxDB(d.outbox))
	if err == nil {
		d.waiting, err = environment.CountWaiting(ctx, outboxDB(d.outbox))
	}

	return d, d.outbox.source.Explain(err)
}

func (a *app) changeEnvironment(ctx context.Context, to string) error {
	if err := environment.CheckName(to); err != nil {
		return usagef("NAME is %q: %s", to, err)
	}
	note, err := a.note()
	if err != nil {
		return err
	}
	d, err := a.readEnvironment(ctx)
	if err != nil {
		return err
	}

	if from := d.mark.Name; from != to {
		question := fmt.Sprintf("This changes the environment of %s from %s to %s. The services that start then run what waits: %s",
			d.outbox.source, cmp.Or(from, "none"), cmp.Or(to, "none"), describeWaiting(d.waiting))
		if err := a.confirm(ctx, question); err != nil {
			return err
		}
		if d.mark, err = environment.Change(ctx, outboxDB(d.outbox), from, to, note); err != nil {
			return d.outbox.source.Explain(err)
		}
	}

	a.printEnvironment(d)
	return nil
}

func (a *app) printEnvironment(d markedDatabase) {
	a.out.Object(struct {
		Environment string              `json:"environment"`
		Services    []string            `json:"services,omitempty"`
		Waiting     environment.Waiting `json:"waiting"`
	}{d.mark.Name, d.mark.Services, d.waiting}, func() {
		a.out.Fields(
			"Environment", cmp.Or(d.mark.Name, "none"),
			"Required of", cmp.Or(strings.Join(d.mark.Services, ", "), "no service"),
			"Waiting", describeWaiting(d.waiting))
	})
}

func describeWaiting(w environment.Waiting) string {
	return strings.Join([]string{
		plural(w.Events, "unsent event"), plural(w.Timers, "timer"), plural(w.Queued, "queued message"),
		plural(w.Held, "held message"), plural(w.Calls, "unfinished call"), plural(w.Redrives, "unfinished redrive"),
	}, ", ")
}

// declareRelayEnvironment treats "outbox relay" as one more service of the database.
func (a *app) declareRelayEnvironment(ctx context.Context, o *openOutbox, name string) error {
	const service = "outbox relay" // stored in the mark
	mark, err := environment.Declare(ctx, outboxDB(o), service, name)
	switch {
	case err != nil:
		return o.source.Explain(err)
	case mark.Refuses(service, name):
		return mark.Refusal("--environment", name)
	case mark.Name != name:
		a.stderr.Linef("sekali: warning: the database belongs to the environment %q, and this relay would also send "+
			"the events of a copy: set --environment from your deployment", mark.Name)
	}

	return nil
}

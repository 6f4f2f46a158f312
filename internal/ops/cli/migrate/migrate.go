// Package migrate has the command that applies or prints the migrations.
package migrate

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali migrate".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).migrateCommand() }

func (a *app) migrateCommand() *cobra.Command {
	var m schemas.Migration
	c := &cobra.Command{
		Use:   "migrate",
		Args:  noParts,
		Short: "Show, print or apply the schema migrations that are due",
		Long: `Shows the schema version of each database of --inbox and --db, and exits with status 3 if a migration is due.

--apply creates and upgrades all tables that any service needs. A database that only --db names, and that has nothing
but dead letters, gets only their tables. It is safe beside running services, from several places at once, and after a
crash. Only the upgrade from version 1 needs the services stopped, and cannot be rolled back. It never touches your own
tables. Name each role that does not own the tables with --grant, so that it can use new tables as soon as they exist.

--print gives the SQL to your own tool. With --dir, it writes numbered files behind those that the folder has. They fit
an empty database, and one of version 8 or of --from. After an upgrade of Sekali, the same command adds the new files.`,
		Example: `  sekali migrate
  sekali migrate --apply --grant shop --grant-read support
  sekali migrate --print --dialect postgres --grant shop > sekali.sql
  sekali migrate --print --dialect postgres --from 2 > upgrade.sql
  sekali migrate --print --dialect postgres --dir migrations --format goose`,
	}

	f := c.Flags()
	f.BoolVar(&m.Apply, "apply", false, "run the migrations that are due")
	f.BoolVar(&m.Print, "print", false, "print their SQL, for your own migration tool")
	f.IntVar(&m.From, "from", 0, "with --print: start at this schema `version`, without connecting; 0 has no tables")
	f.StringVar(&m.Dialect, "dialect", "", "with --print: the `database`, in place of a DSN: postgres, mysql or sqlite")
	f.StringVar(&m.Dir, "dir", "", "with --print: write numbered files into this `folder`, without connecting")
	f.StringVar(&m.Format, "format", "", "with --dir: the `tool` that reads the files: goose or golang-migrate")
	f.StringVar(&m.Schema, "schema", "", "on PostgreSQL: keep the tables in the schema of this `name`, which must be on "+
		"the services' search_path")
	f.StringArrayVar(&m.Writers, "grant", nil, "let this `role` read and write the tables; on MySQL, user or user@host (repeatable)")
	f.StringArrayVar(&m.Readers, "grant-read", nil, "let this `role` only read them (repeatable)")

	c.RunE = func(c *cobra.Command, _ []string) error {
		m.FromGiven = f.Changed("from")
		m.Table, _ = a.Either("", a.Flags.Table, "SEKALI_TABLE")
		if err := m.Check(); err != nil {
			return err
		}

		if m.Print {
			return a.printMigrations(c.Context(), m)
		}
		return a.migrateDatabases(c.Context(), m)
	}
	return c
}

func noParts(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return exit.Usagef("migrate takes no arguments, because it covers all tables: remove them")
	}
	return nil
}

// migrationTargets returns the databases of the inboxes, and then the database of --db, which has no name.
func (a *app) migrationTargets() ([]databases.Inbox, error) {
	given, err := a.GivenInboxes()
	if err != nil {
		return nil, err
	}

	var all []databases.Inbox
	if len(given) > 0 || !a.HasDB() {
		if all, err = databases.Sources(a.App); err != nil {
			return nil, err
		}
	}
	if a.HasDB() {
		letters, err := databases.SharedSource(a.App)
		if err != nil {
			return nil, err
		}
		all = append(all, letters)
	}
	return all, nil
}

func (a *app) migrateDatabases(ctx context.Context, m schemas.Migration) error {
	targets, err := a.migrationTargets()
	if err != nil {
		return err
	}

	due := false
	for _, o := range targets {
		series, states, err := schemas.Inspect(ctx, a.App, m, &o)
		if err != nil {
			return err
		}

		r := schemas.ReportOf(o, series, states)
		if m.Apply {
			for _, part := range series {
				if err := part.Apply(ctx, o.DB); err != nil {
					return o.Source.Explain(err)
				}
			}
			r.Version = max(r.Version, r.Latest)
			r.Applied = r.Due
			r.Due = []string{}
		}

		due = due || len(r.Due) > 0
		a.Out.Object(r, func() { a.printSchemaReport(r) })
	}

	if due {
		return exit.Leftf("migrations are due: add --apply to run them, or --print for your migration tool")
	}
	return nil
}

func (a *app) printSchemaReport(r schemas.Report) {
	switch {
	case len(r.Due) > 0:
		a.Out.Linef("%s: version %d of %d, due:", r.Database, r.Version, r.Latest)
	case len(r.Applied) > 0:
		a.Out.Linef("%s: migrated to version %d, and now up to date. Applied:", r.Database, r.Version)
	default:
		a.Out.Linef("%s: version %d, up to date", r.Database, r.Version)
	}

	for _, step := range slices.Concat(r.Due, r.Applied) {
		a.Out.Linef("  %s", step)
	}
}

package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// dialects are the names of databases in package sqldb.
var dialects = map[source.Kind]string{source.Postgres: "postgres", source.MySQL: "mysql", source.SQLite: "sqlite"}

// migration is what "sekali migrate" was asked to do.
type migration struct {
	apply, print     bool
	from             int
	fromGiven        bool
	dialect          string
	dir, format      string
	schema, table    string
	writers, readers []string
}

// schemaReport is the result for one database.
type schemaReport struct {
	Database string   `json:"database"`
	Version  int      `json:"version"`
	Latest   int      `json:"latest"`
	Due      []string `json:"due"`
	Applied  []string `json:"applied,omitempty"`
	SQL      string   `json:"sql,omitempty"`
	Files    []string `json:"files,omitempty"`
}

func (a *app) migrateCommand() *cobra.Command {
	var m migration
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
	f.BoolVar(&m.apply, "apply", false, "run the migrations that are due")
	f.BoolVar(&m.print, "print", false, "print their SQL, for your own migration tool")
	f.IntVar(&m.from, "from", 0, "with --print: start at this schema `version`, without connecting; 0 has no tables")
	f.StringVar(&m.dialect, "dialect", "", "with --print: the `database`, in place of a DSN: postgres, mysql or sqlite")
	f.StringVar(&m.dir, "dir", "", "with --print: write numbered files into this `folder`, without connecting")
	f.StringVar(&m.format, "format", "", "with --dir: the `tool` that reads the files: goose or golang-migrate")
	f.StringVar(&m.schema, "schema", "", "on PostgreSQL: keep the tables in the schema of this `name`, which must be on "+
		"the services' search_path")
	f.StringArrayVar(&m.writers, "grant", nil, "let this `role` read and write the tables; on MySQL, user or user@host (repeatable)")
	f.StringArrayVar(&m.readers, "grant-read", nil, "let this `role` only read them (repeatable)")

	c.RunE = func(c *cobra.Command, _ []string) error {
		m.fromGiven = f.Changed("from")
		m.table, _ = a.either("", a.flags.table, "SEKALI_TABLE")
		if err := m.check(); err != nil {
			return err
		}

		if m.print {
			return a.printMigrations(c.Context(), m)
		}
		return a.migrateDatabases(c.Context(), m)
	}
	return c
}

func noParts(_ *cobra.Command, args []string) error {
	if len(args) > 0 {
		return usagef("migrate takes no arguments, because it covers all tables: remove them")
	}
	return nil
}

// offline reports whether the SQL follows from the flags, and not from the state of a database.
func (m migration) offline() bool { return m.fromGiven || m.dialect != "" || m.dir != "" }

func (m migration) check() error {
	names := slices.Concat(m.writers, m.readers)
	if m.schema != "" {
		names = append(names, m.schema)
	}
	for _, name := range names {
		if name == "" || strings.ContainsFunc(name, unicode.IsControl) || strings.ContainsAny(name, `$\`) {
			return usagef("%q cannot be the name of a role or schema: use one without $, \\ and control characters", name)
		}
	}

	switch {
	case m.apply && m.print:
		return usagef("--apply and --print: give only one of them")
	case m.offline() && !m.print:
		return usagef("--from, --dialect and --dir need --print")
	case len(m.writers)+len(m.readers) > 0 && !m.apply && !m.print:
		return usagef("--grant and --grant-read need --apply or --print")
	case m.from < 0 || m.from > sqldb.SchemaVersion:
		return usagef("--from %d: there are the versions 0 to %d", m.from, sqldb.SchemaVersion)
	case m.from == 1 && (m.dir != "" || m.schema != ""):
		return usagef("--from 1: SQL alone cannot convert version 1: stop the services, and use --apply")
	case (m.dir == "") != (m.format == ""):
		return usagef("--dir and --format need each other, as in: --dir migrations --format goose")
	}
	return nil
}

// series returns the migrations of parts, with the names and roles of the flags.
func (m migration) series(dialect string, parts []string) (sqldb.Series, error) {
	var grants []sqldb.Grant
	for _, role := range m.writers {
		grants = append(grants, sqldb.Grant{Role: role})
	}
	for _, role := range m.readers {
		grants = append(grants, sqldb.Grant{Role: role, ReadOnly: true})
	}

	if m.schema != "" && dialect != sqldb.Postgres.Name {
		return nil, usagef("--schema is for PostgreSQL, and this is %s", dialect)
	}
	if len(grants) > 0 && dialect == sqldb.SQLite.Name {
		return nil, usagef("SQLite has no roles: leave out --grant and --grant-read")
	}

	series, err := sqldb.FindSeries(parts, dialect, m.table, m.schema, grants)
	if err != nil {
		return nil, usagef("%s", err)
	}
	return series, nil
}

// migrationTargets returns the databases of the inboxes, and then the database of --db, which has no name.
func (a *app) migrationTargets() ([]openInbox, error) {
	given, err := a.givenInboxes()
	if err != nil {
		return nil, err
	}

	var all []openInbox
	if len(given) > 0 || !a.hasDB() {
		if all, err = a.sources(); err != nil {
			return nil, err
		}
	}
	if a.hasDB() {
		letters, err := a.sharedSource()
		if err != nil {
			return nil, err
		}
		all = append(all, letters)
	}
	return all, nil
}

func (a *app) migrateDatabases(ctx context.Context, m migration) error {
	targets, err := a.migrationTargets()
	if err != nil {
		return err
	}

	due := false
	for _, o := range targets {
		series, states, err := a.inspectSchema(ctx, m, &o)
		if err != nil {
			return err
		}

		r := reportOf(o, series, states)
		if m.apply {
			for _, part := range series {
				if err := part.Apply(ctx, o.db); err != nil {
					return o.source.Explain(err)
				}
			}
			r.Version = max(r.Version, r.Latest)
			r.Applied = r.Due
			r.Due = []string{}
		}

		due = due || len(r.Due) > 0
		a.out.Object(r, func() { a.printSchemaReport(r) })
	}

	if due {
		return leftf("migrations are due: add --apply to run them, or --print for your migration tool")
	}
	return nil
}

// inspectSchema connects, and returns the parts that the database needs, each with its state.
func (a *app) inspectSchema(ctx context.Context, m migration, o *openInbox) (sqldb.Series, []sqldb.SchemaState, error) {
	series, err := m.series(dialects[o.source.Kind], sqldb.Parts)
	if err != nil {
		return nil, nil, err
	}
	if err := a.connect(ctx, o, m.apply); err != nil {
		return nil, nil, err
	}

	states := make([]sqldb.SchemaState, len(series))
	onlyLetters := o.name == ""
	for i, part := range series {
		if states[i], err = part.Inspect(ctx, o.db); err != nil {
			return nil, nil, o.source.Explain(err)
		}
		if err := checkLocation(part, states[i], m.table); err != nil {
			return nil, nil, err
		}
		if part.Component != "dlq" && states[i].Version > 0 {
			onlyLetters = false
		}
	}

	if onlyLetters {
		i := slices.Index(sqldb.Parts, "dlq")
		return series[i : i+1], states[i : i+1], nil
	}
	return series, states, nil
}

// checkLocation refuses to overlook tables in another schema or under another name, or to create empty twins of them.
func checkLocation(set sqldb.Migrations, state sqldb.SchemaState, table string) error {
	switch c := state.Catalog; {
	case state.Shadowed > 0:
		return failf("%s", set.ShadowError())
	case set.Component == "inbox" && table == "" && c.Table("sekali_consumers") && !c.Table("processed_messages"):
		return failf("there is an inbox, but no table processed_messages: give the service's Table with --table")
	}
	return nil
}

// reportOf gives a database the version of its oldest part. Whole parts could be missing only up to version 8.
func reportOf(o openInbox, series sqldb.Series, states []sqldb.SchemaState) schemaReport {
	r := schemaReport{Database: o.source.String(), Latest: sqldb.SchemaVersion, Due: []string{}}

	var versions []int
	for i, state := range states {
		if state.Version == 0 {
			r.Due = append(r.Due, fmt.Sprintf("create the %s tables", series[i].Component))
			continue
		}

		versions = append(versions, state.Version)
		for _, step := range state.Due {
			if !slices.Contains(r.Due, step.Name) { // each part records the version
				r.Due = append(r.Due, step.Name)
			}
		}
	}

	if len(versions) > 0 {
		r.Version = slices.Min(versions)
	}
	if len(versions) < len(states) {
		r.Version = min(r.Version, sqldb.LastPartialVersion)
	}
	return r
}

func (a *app) printSchemaReport(r schemaReport) {
	switch {
	case len(r.Due) > 0:
		a.out.Linef("%s: version %d of %d, due:", r.Database, r.Version, r.Latest)
	case len(r.Applied) > 0:
		a.out.Linef("%s: migrated to version %d, and now up to date. Applied:", r.Database, r.Version)
	default:
		a.out.Linef("%s: version %d, up to date", r.Database, r.Version)
	}

	for _, step := range slices.Concat(r.Due, r.Applied) {
		a.out.Linef("  %s", step)
	}
}

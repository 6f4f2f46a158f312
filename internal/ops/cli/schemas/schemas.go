// Package schemas inspects the tables of a database, for "migrate" and "recover".
package schemas

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Dialects are the names of databases in package sqldb.
var Dialects = map[source.Kind]string{source.Postgres: "postgres", source.MySQL: "mysql", source.SQLite: "sqlite"}

// Migration is what "sekali migrate" was asked to do.
type Migration struct {
	Apply, Print     bool
	From             int
	FromGiven        bool
	Dialect          string
	Dir, Format      string
	Schema, Table    string
	Writers, Readers []string
}

// Report is the result for one database.
type Report struct {
	Database string   `json:"database"`
	Version  int      `json:"version"`
	Latest   int      `json:"latest"`
	Due      []string `json:"due"`
	Applied  []string `json:"applied,omitempty"`
	SQL      string   `json:"sql,omitempty"`
	Files    []string `json:"files,omitempty"`
}

// Offline reports whether the SQL follows from the flags, and not from the state of a database.
func (m Migration) Offline() bool { return m.FromGiven || m.Dialect != "" || m.Dir != "" }

// Check refuses names of roles and schemas that cannot be quoted safely.
func (m Migration) Check() error {
	names := slices.Concat(m.Writers, m.Readers)
	if m.Schema != "" {
		names = append(names, m.Schema)
	}
	for _, name := range names {
		if name == "" || strings.ContainsFunc(name, unicode.IsControl) || strings.ContainsAny(name, `$\`) {
			return exit.Usagef("%q cannot be the name of a role or schema: use one without $, \\ and control characters", name)
		}
	}

	switch {
	case m.Apply && m.Print:
		return exit.Usagef("--apply and --print: give only one of them")
	case m.Offline() && !m.Print:
		return exit.Usagef("--from, --dialect and --dir need --print")
	case len(m.Writers)+len(m.Readers) > 0 && !m.Apply && !m.Print:
		return exit.Usagef("--grant and --grant-read need --apply or --print")
	case m.From < 0 || m.From > sqldb.SchemaVersion:
		return exit.Usagef("--from %d: there are the versions 0 to %d", m.From, sqldb.SchemaVersion)
	case m.From == 1 && (m.Dir != "" || m.Schema != ""):
		return exit.Usagef("--from 1: SQL alone cannot convert version 1: stop the services, and use --apply")
	case (m.Dir == "") != (m.Format == ""):
		return exit.Usagef("--dir and --format need each other, as in: --dir migrations --format goose")
	}
	return nil
}

// Series returns the migrations of parts, with the names and roles of the flags.
func (m Migration) Series(dialect string, parts []string) (sqldb.Series, error) {
	var grants []sqldb.Grant
	for _, role := range m.Writers {
		grants = append(grants, sqldb.Grant{Role: role})
	}
	for _, role := range m.Readers {
		grants = append(grants, sqldb.Grant{Role: role, ReadOnly: true})
	}

	if m.Schema != "" && dialect != sqldb.Postgres.Name {
		return nil, exit.Usagef("--schema is for PostgreSQL, and this is %s", dialect)
	}
	if len(grants) > 0 && dialect == sqldb.SQLite.Name {
		return nil, exit.Usagef("SQLite has no roles: leave out --grant and --grant-read")
	}

	series, err := sqldb.FindSeries(parts, dialect, m.Table, m.Schema, grants)
	if err != nil {
		return nil, exit.Usagef("%s", err)
	}
	return series, nil
}

// Inspect connects, and returns the parts that the database needs, each with its state.
func Inspect(ctx context.Context, a *invocation.App, m Migration, o *databases.Inbox) (sqldb.Series, []sqldb.SchemaState, error) {
	series, err := m.Series(Dialects[o.Source.Kind], sqldb.Parts)
	if err != nil {
		return nil, nil, err
	}
	if err := databases.Connect(ctx, a, o, m.Apply); err != nil {
		return nil, nil, err
	}

	states := make([]sqldb.SchemaState, len(series))
	onlyLetters := o.Name == ""
	for i, part := range series {
		if states[i], err = part.Inspect(ctx, o.DB); err != nil {
			return nil, nil, o.Source.Explain(err)
		}
		if err := checkLocation(part, states[i], m.Table); err != nil {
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
		return exit.Failf("%s", set.ShadowError())
	case set.Component == "inbox" && table == "" && c.Table("sekali_consumers") && !c.Table("processed_messages"):
		return exit.Failf("there is an inbox, but no table processed_messages: give the service's Table with --table")
	}
	return nil
}

// ReportOf gives a database the version of its oldest part. Whole parts could be missing only up to version 8.
func ReportOf(o databases.Inbox, series sqldb.Series, states []sqldb.SchemaState) Report {
	r := Report{Database: o.Source.String(), Latest: sqldb.SchemaVersion, Due: []string{}}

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

package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/shell"
)

// auditTable is the only table that a program never changes or deletes from.
const auditTable = "sekali_actions"

// CheckParts is the check with which a service starts, and which "sekali inbox check" repeats. It refuses tables that
// lack anything of the schema, and a user who lacks a privilege on them, and names all of that at once. If only the
// inbox has faults, it leaves them to the inbox's Open, because another store may need no tables.
//
// table is the inbox's Config.Table. With readOnly, the privileges are not checked.
func CheckParts(ctx context.Context, pool *sql.DB, table string, readOnly bool, parts ...string) error {
	dialect, lags := Survey(ctx, pool, table, parts...)
	lags = slices.DeleteFunc(lags, func(l Lag) bool { return l.Emptied }) // the outbox deals with that itself
	beyondInbox := slices.ContainsFunc(lags, func(l Lag) bool { return l.Component != "inbox" })

	var grants []string
	hasPrivileges := dialect != SQLite.Name && dialect != ""
	if hasPrivileges && !readOnly && !partsAreKnownWritable(ctx, pool, dialect, table, parts) {
		err := eachPart(ctx, pool, table, parts, func(ctx context.Context, tx *sql.Tx, s Migrations, tables []liveTable) error {
			missing, err := s.Dialect.missingGrants(ctx, tx, s.Schema, tables)
			grants = append(grants, missing...)
			beyondInbox = beyondInbox || len(missing) > 0 && s.Component != "inbox"
			return err
		})
		if err != nil {
			return fmt.Errorf("read the privileges of this user: %w", err)
		}
	}
	if !beyondInbox {
		return nil
	}

	return errors.Join(lagError(dialect, table, lags), deniedError(grants))
}

// partsAreKnownWritable is Dialect.areKnownWritable for the tables of the parts that the program links.
func partsAreKnownWritable(ctx context.Context, pool *sql.DB, dialect, table string, parts []string) bool {
	var specs []TableSpec
	for _, part := range parts {
		s, err := FindMigrations(part, dialect, table)
		if err != nil {
			continue
		}
		if s.Schema != "" {
			return false
		}
		specs = append(specs, s.tableSpecs()...)
	}

	return dialects[dialect].areKnownWritable(ctx, pool, specs)
}

// WrittenParts returns the parts of which this user may write at least one table. A program that is wired by hand uses
// no others.
func WrittenParts(ctx context.Context, pool *sql.DB, table string) (parts []string, err error) {
	mayInsert := func(c column) bool { return strings.Contains(c.privileges, "insert") }
	mayUpdate := func(c column) bool { return strings.Contains(c.privileges, "update") }
	mayWrite := func(t liveTable) bool {
		return slices.ContainsFunc(t.columns, mayInsert) || slices.ContainsFunc(t.columns, mayUpdate)
	}

	err = eachPart(ctx, pool, table, Parts, func(_ context.Context, _ *sql.Tx, s Migrations, tables []liveTable) error {
		if slices.ContainsFunc(tables, mayWrite) {
			parts = append(parts, s.Component)
		}
		return nil
	})
	return parts, err
}

// eachPart calls fn with the tables of each of the parts that the program links, in one transaction.
func eachPart(
	ctx context.Context, pool *sql.DB, table string, parts []string,
	fn func(ctx context.Context, tx *sql.Tx, s Migrations, tables []liveTable) error,
) (err error) {
	d, err := detect(ctx, pool)
	if err != nil {
		return err
	}
	tx, err := d.beginPrivilegeCheck(ctx, pool)
	if err != nil {
		return err
	}
	defer tx.End(&err)

	for _, part := range parts {
		s, err := FindMigrations(part, d.Name, table)
		if err != nil {
			continue
		}
		tables, err := d.liveTables(tx.Context(), tx.Tx, s.Schema, s.tableSpecs())
		if err != nil {
			return err
		}
		if err := fn(tx.Context(), tx.Tx, s, tables); err != nil {
			return err
		}
	}
	return nil
}

// tableSpecs names the tables that the files create.
func (s Migrations) tableSpecs() (specs []TableSpec) {
	for _, f := range s.Files {
		for _, step := range f.steps {
			if step.creates != "" {
				specs = append(specs, TableSpec{Name: step.creates, AppendOnly: step.creates == auditTable})
			}
		}
	}
	if s.Table != "" {
		specs[0].Name = s.Table
	}
	return specs
}

func lagError(dialect, table string, lags []Lag) error {
	if len(lags) == 0 {
		return nil
	}

	states := make([]string, len(lags))
	for i, l := range lags {
		states[i] = l.Component + " (" + l.describe() + ")"
	}

	command := "sekali migrate --apply"
	if table != "" {
		command += " --table " + shell.Word(table)
	}

	var hidden string
	switch dialect {
	case MySQL.Name:
		hidden = "; MySQL also hides the tables on which this user has no privilege, so add --grant USER"
	case Postgres.Name:
		hidden = "; add --grant ROLE unless this role owns the tables, and if they have a schema of their own, " +
			"put it on the role's search_path"
	}

	return fmt.Errorf(`the tables need a migration to schema version %d: %s; set Config.Migrate, or run "%s", `+
		"which has --print for your own migration tool%s", SchemaVersion, strings.Join(states, ", "), command, hidden)
}

func (l Lag) describe() string {
	switch l.Version {
	case 0:
		return "missing"
	case 1:
		return "version 1, stop its services first"
	}

	return fmt.Sprintf("version %d", l.Version)
}

package sqldb

// On PostgreSQL, statements find a table anywhere on the search path, but CREATE TABLE uses the first schema. If the
// tables have a schema of their own behind the application's, a migration would therefore create empty twins that hide
// them, and every duplicate would run again. So a migration with a Home marks that schema with a comment on its
// sekali_schema, and later migrations look for the mark. Tables in a later schema without the mark may belong to another
// tenant, so a migration neither uses nor hides them: see ShadowError.

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

const (
	homeMark = "'Sekali keeps its tables in this schema.'"

	fromTables = "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
	// isHome is true for a marked record table, unless the search path leads to another one.
	isHome = "relname = '" + recordTable + "' AND obj_description(c.oid, 'pg_class') = " + homeMark +
		" AND c.oid = coalesce(to_regclass('" + recordTable + "'), c.oid)"
)

// findHome returns the schema with the mark, or "". It refuses one that the user's statements would not find.
func (s Migrations) findHome(ctx context.Context, db *sql.DB) (home string, err error) {
	var onPath bool
	query := "SELECT coalesce(min(nspname::text), ''), to_regclass('" + recordTable + "') IS NOT NULL " +
		fromTables + " WHERE " + isHome
	if err := s.Dialect.ask(ctx, db, query, &home, &onPath); err != nil {
		return "", fmt.Errorf("look for the schema of the tables: %w", err)
	}

	if home != "" && !onPath {
		return "", &VersionError{advice.Textf("Sekali's tables are in schema %q, which this user does not see: put it on "+
			`the user's search_path and grant USAGE on it, or name the intended schema in "%s"`,
			home, advice.Migrate.Flags("--apply").Flag("--schema", "NAME"))}
	}
	return home, nil
}

// enterHome makes the rest of a transaction find and create tables only in Home.
func (s Migrations) enterHome(ctx context.Context, tx transaction) error {
	if s.Home == "" {
		return nil
	}

	return tx.QueryRowContext(ctx, "SELECT set_config('search_path', $1, true)", s.Dialect.quote(s.Home)).Scan(new(string))
}

// createHome returns a statement that needs no privilege if the schema exists, unlike CREATE SCHEMA IF NOT EXISTS.
func createHome(home string) string {
	quoted := Postgres.quote(home)
	return doIf("to_regnamespace("+literal(quoted)+") IS NULL", "CREATE SCHEMA "+quoted)
}

func markHome(home string) string {
	return "COMMENT ON TABLE " + Postgres.quote(home) + "." + recordTable + " IS " + homeMark
}

// refuseTwins returns a statement that stops a script if the tables exist in another schema than the script's.
func (s Series) refuseTwins() string {
	var mains []string
	for _, part := range s {
		if part.Schema == "" {
			mains = append(mains, literal(cmp.Or(part.Table, part.main())))
		}
	}

	found := "relname IN (" + strings.Join(mains, ", ") + ") AND pg_table_is_visible(c.oid)"
	if s.home() == "" {
		found += "\n    OR " + isHome
	}

	return doIf("EXISTS (SELECT 1 "+fromTables+"\n    WHERE nspname <> "+s.target()+" AND (\n    "+found+"))",
		"RAISE EXCEPTION 'The tables of Sekali are in another schema, and new ones would hide them: "+
			"print the script with --schema'")
}

// home returns the Home of the parts.
func (s Series) home() string {
	for _, part := range s {
		if part.Home != "" {
			return part.Home
		}
	}
	return ""
}

// target returns an expression for the name of the schema in which a script creates tables.
func (s Series) target() string {
	if s.home() == "" {
		return "current_schema()"
	}
	return literal(s.home())
}

// qualify is rename for a statement that runs without enterHome. A script cannot set the search path, because migration
// tools write their own table in the same transaction.
func (s Migrations) qualify(statement string) string {
	if s.Home == "" {
		return s.rename(statement)
	}

	const place = "\x00" // keeps the schema's name away from rename
	names := regexp.MustCompile(`\b(` + strings.Join(append(tablesOf(s.steps()), recordTable), "|") + `)(_id_seq)?\b`)
	renamed := s.rename(names.ReplaceAllString(statement, place+"$0"))
	return strings.ReplaceAll(renamed, place, s.Dialect.quote(s.Home)+".")
}

// do returns PostgreSQL's block around a statement. No line ends in a semicolon, because tools split a script there.
func do(statement string) string { return "DO $sekali$ BEGIN " + statement + "; END $sekali$" }

func doIf(condition, statement string) string {
	return do("IF " + condition + "\n    THEN " + statement + "; END IF")
}

func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// quote returns a name as an identifier.
func (d *Dialect) quote(name string) string {
	mark := `"`
	if d == MySQL {
		mark = "`"
	}
	return mark + strings.ReplaceAll(name, mark, mark+mark) + mark
}

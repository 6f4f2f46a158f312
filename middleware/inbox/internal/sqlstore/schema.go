package sqlstore

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// names of tables in the files of a store.
var names = regexp.MustCompile(`\b(` + DefaultTable + `|sekali_[a-z_]+)\b`)

// actionIndexes begins the name of each index of the audit log.
const actionIndexes = ActionTable + "_"

// laneIndex finds the claims of a lane.
const laneIndex = "sekali_claims_lane"

// laneIndexName differs for each table, because one schema can have several tables of claims. On PostgreSQL and SQLite,
// their indexes cannot share a name.
func (t Table) laneIndexName(d *sqldb.Dialect) string {
	if t.Name == DefaultTable || d.MySQL() {
		return laneIndex
	}

	sum := sha256.Sum256([]byte(t.Name))
	return fmt.Sprintf("%s_%x", laneIndex, sum[:4])
}

// Migrations are a store's files, in its folder schema, for the names of t.
func (t Table) Migrations(d *sqldb.Dialect, schema embed.FS) sqldb.Migrations {
	files := sqldb.EmbeddedFiles(schema, "schema")
	s := sqldb.Migrations{Component: "inbox", Dialect: d, Files: files, Upgrade: upgrade(d, schema), Schema: t.Schema, Table: t.Name}
	s.Former = []string{"sekali_keeping", "sekali_audit"}
	s.Adoptable = map[string][]string{DefaultTable: {"consumer_name", "message_key", "processed_at", "fingerprint"}}
	if t.Name == DefaultTable && t.Schema == "" {
		return s
	}
	quote := quoteOf(d)
	s.Rename = func(text string) string {
		return names.ReplaceAllStringFunc(text, func(name string) string {
			switch {
			case name == DefaultTable:
				return t.Claims
			case name == laneIndex:
				return t.laneIndexName(d)
			case name == "sekali_lane", name == "sekali_type": // columns
				return name
			case t.Schema == "", strings.HasPrefix(name, actionIndexes): // an index is always in the schema of its table
				return quote(name)
			}
			return quote(t.Schema) + "." + quote(name)
		})
	}
	return s
}

// RegisterMigrations lets the CLI find a store's migrations.
func RegisterMigrations(d *sqldb.Dialect, schema embed.FS) {
	sqldb.RegisterMigrations("inbox", d, migrationFiles{schema})
}

// migrationFiles is the sqldb.MigrationSource of a store.
type migrationFiles struct{ schema embed.FS }

func (f migrationFiles) Migrations(d *sqldb.Dialect, table string) (sqldb.Migrations, error) {
	t, err := ParseTable(table, quoteOf(d))
	return t.Migrations(d, f.schema), err
}

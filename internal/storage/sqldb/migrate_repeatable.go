package sqldb

// A printed script must also apply to tables that it has made before: "goose reset" forgets a migration without a down
// section, and leaves its tables. Of the statements in files, only ADD COLUMN and MySQL's CREATE INDEX cannot be repeated.

import (
	"fmt"
	"slices"
	"strings"
)

// addition is a column or index that the statement of a file can add only once.
type addition struct {
	object

	definition string // its line in a CREATE TABLE
}

func (s Migrations) additionOf(statement string) (addition, bool) {
	if m := addColumn.FindStringSubmatch(statement); m != nil {
		return addition{object{m[1], "column", m[3]}, m[2]}, true
	}
	if m := createIndex.FindStringSubmatch(statement); m != nil && s.Dialect == MySQL {
		key := "KEY "
		if strings.HasPrefix(statement, "CREATE UNIQUE ") {
			key = "UNIQUE KEY "
		}
		return addition{object{m[2], "index", m[1]}, key + m[1] + " " + m[3]}, true
	}

	return addition{}, false
}

// fold moves additions into the steps that create their tables.
func (s Migrations) fold(steps []Step) (folded []Step) {
	for _, step := range steps {
		a, adds := s.additionOf(step.SQL)
		i := slices.IndexFunc(folded, func(earlier Step) bool { return earlier.creates == a.table })
		if adds && i >= 0 {
			folded[i].SQL = define(folded[i].SQL, a.table, a.definition)
		} else {
			folded = append(folded, step)
		}
	}

	return folded
}

// repeatable returns a statement with the user's names, in a form that skips an existing addition, and a table that the
// user made. SQLite has no such form.
func (s Migrations) repeatable(statement string) string {
	a, adds := s.additionOf(statement)
	switch {
	case !adds:
		return s.qualify(statement)
	case s.Dialect == Postgres:
		statement = s.qualify(strings.Replace(statement, " ADD COLUMN ", " ADD COLUMN IF NOT EXISTS ", 1))
		if s.Adoptable[a.table] != nil {
			return doIf(s.isOwn(a.table), statement)
		}
		return statement
	case s.Dialect == MySQL:
		return s.unlessInCatalog(a, s.rename(statement))
	default:
		return "-- SQLite cannot repeat this. If the column exists in development, delete the database file.\n" +
			s.rename(statement)
	}
}

// unlessInCatalog is for MySQL, which lacks MariaDB's IF NOT EXISTS for columns and indexes.
func (s Migrations) unlessInCatalog(a addition, statement string) string {
	view := "columns"
	if a.kind == "index" {
		view = "statistics"
	}

	skips := fmt.Sprintf("EXISTS (SELECT 1 FROM information_schema.%s\n    WHERE %s AND %s_name = %s)",
		view, s.inMySQLCatalog(a.table), a.kind, literal(a.name))
	if s.Adoptable[a.table] != nil {
		skips += "\n    OR NOT " + s.isOwn(a.table)
	}

	return fmt.Sprintf(`SET @sekali_step = IF(%s,
    'DO 0', %s);
PREPARE sekali_step FROM @sekali_step;
EXECUTE sekali_step;
DEALLOCATE PREPARE sekali_step`, skips, literal(statement))
}

// inMySQLCatalog is the condition that a row of information_schema describes a table.
func (s Migrations) inMySQLCatalog(table string) string {
	schema := "DATABASE()"
	if s.Schema != "" {
		schema = literal(s.Schema)
	}
	if table == s.main() && s.Table != "" {
		table = s.Table
	}
	return "table_schema = " + schema + " AND table_name = " + literal(table)
}

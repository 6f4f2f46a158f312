package sqldb

import (
	"fmt"
	"slices"
	"strings"
)

// spare keeps a step from adding a column or an index to a table that the user made. Other programs may rely on its
// columns, with SELECT * or with an INSERT that names none.
func (s Migrations) spare(step Step) Step {
	table := step.adds.table
	if m := createIndex.FindStringSubmatch(step.SQL); m != nil && s.Adoptable[m[2]] != nil {
		table = m[2]
		step = asOnline(step, object{table, "index", m[1]})
	}
	if s.Adoptable[table] == nil {
		return step
	}

	due := step.Due
	step.Due = func(c Catalog) bool { return due(c) && !s.adopted(c, table) }
	return step
}

// adopted reports whether a table exists with other columns than the files give it.
func (s Migrations) adopted(c Catalog, table string) bool {
	if slices.ContainsFunc(s.Adoptable[table], func(name string) bool { return !c.Column(table, name) }) {
		return c.Table(table)
	}

	ours := s.ownColumns(table)
	for o := range c.objects {
		if o.table == table && o.kind == "column" && !slices.Contains(ours, o.name) {
			return true
		}
	}
	return false
}

// ownColumns returns all columns that the files give an Adoptable table.
func (s Migrations) ownColumns(table string) []string {
	ours := slices.Clone(s.Adoptable[table])
	for _, step := range s.steps() {
		if step.adds.table == table {
			ours = append(ours, step.adds.name)
		}
	}
	return ours
}

// isOwn is the opposite of adopted, as a condition for a script of PostgreSQL or MySQL.
func (s Migrations) isOwn(table string) string {
	name, from := "attname", "pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = "+s.regclass(table)
	if s.Dialect == MySQL {
		name, from = "LOWER(column_name)", "information_schema.columns WHERE "+s.inMySQLCatalog(table)
	}
	count := func(columns []string) string {
		return "count(CASE WHEN " + name + " IN ('" + strings.Join(columns, "', '") + "') THEN 1 END)"
	}

	first := s.Adoptable[table]
	return fmt.Sprintf("(SELECT %s = %d\n    AND %s = count(*)\n    FROM %s)", count(first), len(first), count(s.ownColumns(table)), from)
}

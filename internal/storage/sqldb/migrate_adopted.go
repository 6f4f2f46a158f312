package sqldb

import "slices"

// spare keeps a step from adding a column to a table that the user made. Other programs may rely on its columns, with
// SELECT * or with an INSERT that names none.
func (s Migrations) spare(step Step) Step {
	m := addColumn.FindStringSubmatch(step.SQL)
	if m == nil || s.Adoptable[m[1]] == nil {
		return step
	}

	due := step.Due
	step.Due = func(c Catalog) bool { return due(c) && !s.adopted(c, m[1]) }
	return step
}

// adopted reports whether a table exists with other columns than the files give it.
func (s Migrations) adopted(c Catalog, table string) bool {
	ours := slices.Clone(s.Adoptable[table])
	if slices.ContainsFunc(ours, func(name string) bool { return !c.Column(table, name) }) {
		return c.Table(table)
	}

	for _, step := range s.steps() {
		if m := addColumn.FindStringSubmatch(step.SQL); m != nil && m[1] == table {
			ours = append(ours, m[3])
		}
	}
	for o := range c.objects {
		if o.table == table && o.kind == "column" && !slices.Contains(ours, o.name) {
			return true
		}
	}
	return false
}

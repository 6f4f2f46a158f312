package sqldb

import "slices"

// spare keeps a step from adding a column to a table that the user made. Other programs may rely on its columns, with
// SELECT * or with an INSERT that names none.
func (s Migrations) spare(step Step) Step {
	table := step.adds.table
	if s.Adoptable[table] == nil {
		return step
	}

	due := step.Due
	step.Due = func(c Catalog) bool { return due(c) && !s.adopted(c, table) }
	return step
}

// adopted reports whether a table exists with other columns than the files give it.
func (s Migrations) adopted(c Catalog, table string) bool {
	ours := slices.Clone(s.Adoptable[table])
	if slices.ContainsFunc(ours, func(name string) bool { return !c.Column(table, name) }) {
		return c.Table(table)
	}

	for _, step := range s.steps() {
		if step.adds.table == table {
			ours = append(ours, step.adds.name)
		}
	}
	for o := range c.objects {
		if o.table == table && o.kind == "column" && !slices.Contains(ours, o.name) {
			return true
		}
	}
	return false
}

package sqldb

import (
	"slices"
	"strings"
)

// Series are the parts of one database. It prints their migrations for the user's own tool.
type Series []Migrations

// Script is SQL that leads to a schema version.
type Script struct {
	Version int
	SQL     string
	// Partial reports that the script ends before a step that SQL cannot express.
	Partial bool
	// Online has the statements that build the indexes which SQL leaves out if their table is large. Each must run
	// after SQL, alone and outside a transaction.
	Online []string
}

// From returns the scripts for a database of a version, in their order. Version 0 has no tables, and gets one script.
//
// A database of a later version may lack whole parts, and SQLite cannot add a column only if it is missing. So the first
// script creates the tables as they were in that version, which leaves those that exist alone. Then all parts are in the
// same state, and one script for each later version follows. The scripts therefore also fit an empty database.
func (s Series) From(version int) []Script {
	switch {
	case version < BaseVersion:
		return []Script{s.script(SchemaVersion, func(i int) ([]Step, []Step) { return s[i].Since(version), s[i].Since(0) })}
	case version == SchemaVersion:
		return []Script{s.Due(make([]SchemaState, len(s)))}
	}

	scripts := []Script{s.script(version, func(i int) ([]Step, []Step) {
		steps := s[i].between(0, version)
		return s[i].withoutLocks(steps), steps
	})}

	for next := version + 1; next <= SchemaVersion; next++ {
		scripts = append(scripts, s.script(next, func(i int) ([]Step, []Step) {
			steps := s[i].between(next-1, next)
			if next == SchemaVersion {
				steps = append(steps, s[i].recordSteps()...)
			}
			return steps, steps
		}))
	}
	return scripts
}

// Due returns the script for one database, from what Inspect found for each part. It grants all tables.
func (s Series) Due(states []SchemaState) Script {
	s = slices.Clone(s)
	for i, state := range states {
		if state.home != "" {
			s[i].Home = state.home
		}
	}

	return s.script(SchemaVersion, func(i int) ([]Step, []Step) { return states[i].Due, s[i].Since(0) })
}

// script joins the steps of all parts. Each part's grants follow its steps at once, and cover what granted creates, so
// that a running service never meets a table that it may not use.
func (s Series) script(version int, stepsOf func(part int) (steps, granted []Step)) Script {
	script := Script{Version: version}
	var text strings.Builder
	written := make(map[string]bool) // the parts share a schema and the record table
	write := func(statements ...string) {
		for _, statement := range statements {
			if !written[statement] {
				text.WriteString(statement + ";\n")
			}
			written[statement] = true
		}
	}

	var records []string
	for i, part := range s {
		steps, granted := stepsOf(i)
		if text.Len() == 0 && part.Dialect == Postgres && len(steps)+len(part.Grants) > 0 {
			write(s.refuseTwins())
			if s.home() != "" {
				write(createHome(s.home()))
			}
		}

		steps, record := splitRecord(steps)
		granted, grantedRecord := splitRecord(granted)
		sql, complete := part.Script(steps)
		text.WriteString(sql)
		if !complete {
			script.Partial = true
			continue
		}
		for _, step := range steps {
			if step.isOnline() && part.Dialect == Postgres {
				script.Online = append(script.Online, part.concurrently(step))
			}
		}
		write(part.schemaGrants()...)
		write(part.grantsOn(granted)...)

		for _, step := range record {
			for _, statement := range statements(step.SQL) {
				records = append(records, part.qualify(statement))
			}
		}
		records = append(records, part.grantsOn(grantedRecord)...)
		if len(record) > 0 && part.Home != "" {
			records = append(records, markHome(part.Home))
		}
	}

	write(records...)
	script.SQL = text.String()
	return script
}

// splitRecord separates the steps of recordSteps, which come last, from the others.
func splitRecord(steps []Step) (others, record []Step) {
	at := slices.IndexFunc(steps, func(step Step) bool { return step.records })
	if at < 0 {
		return steps, nil
	}
	return steps[:at], steps[at:]
}

// between returns the steps of the files that lead from one version to another.
func (s Migrations) between(from, to int) []Step {
	return slices.DeleteFunc(s.steps(), func(step Step) bool { return step.version <= from || step.version > to })
}

// withoutLocks rewrites steps for tables that probably exist. Even with IF NOT EXISTS, PostgreSQL's ADD COLUMN and CREATE
// INDEX would lock them until the script commits, and could deadlock with handlers.
func (s Migrations) withoutLocks(steps []Step) []Step {
	if s.Dialect != Postgres {
		return steps
	}

	steps = s.fold(steps)
	for i, step := range steps {
		if m := createIndex.FindStringSubmatch(step.SQL); m != nil {
			steps[i].SQL = doIf("NOT EXISTS (SELECT 1 FROM pg_class WHERE relname = '"+m[1]+"'\n"+
				"    AND relnamespace = (SELECT relnamespace FROM pg_class WHERE oid = to_regclass($name$"+m[2]+"$name$)))", step.SQL)
		}
	}
	return steps
}

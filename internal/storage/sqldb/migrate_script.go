package sqldb

import (
	"regexp"
	"slices"
	"strings"
)

// Text returns the statements that create the tables. Programs run it at every start, so additions
// that cannot be repeated on every database become part of their CREATE TABLE.
func (s Migrations) Text() string {
	var text, renamed string
	for _, f := range s.Files {
		if !versionInName.MatchString(f.name) { // it has no additions
			text += "\n-- " + f.name + "\n" + f.text
			continue
		}

		for _, step := range f.steps {
			a, adds := s.additionOf(step.SQL)
			switch {
			case adds:
				text = define(text, a.table, a.definition)
			case !s.spare(step).isOnline():
				text += "\n-- " + f.name + "\n" + step.SQL + ";\n"
			case s.Dialect == Postgres: // SQLite could not skip a table that the user made
				renamed += "\n-- " + f.name + "\n" + s.ifSmall(s.spare(step)) + ";\n"
			}
		}
	}
	return s.rename(text[1:]) + renamed
}

var endOfColumns = regexp.MustCompile(`,\n +(PRIMARY KEY|UNIQUE|KEY|INDEX|CHECK|CONSTRAINT) |\n\)`)

// define adds a line behind the columns of a CREATE TABLE in text.
func define(text, table, line string) string {
	head := "CREATE TABLE IF NOT EXISTS " + table + " ("
	before, rest, _ := strings.Cut(text, head)
	at := endOfColumns.FindStringIndex(rest)[0]
	return before + head + rest[:at] + ",\n    " + line + rest[at:]
}

// Since returns the steps that tables of a version need. Version 0 has no tables.
func (s Migrations) Since(version int) []Step {
	steps := s.between(version, SchemaVersion)
	if version == 1 {
		steps = slices.Concat(s.Upgrade, steps)
	}
	return append(steps, s.recordSteps()...)
}

// Script returns steps as SQL for a migration tool. It ends before a step that SQL cannot express;
// complete is false then. The steps of files can be repeated, except for SQLite's additions to existing tables.
func (s Migrations) Script(steps []Step) (text string, complete bool) {
	converts := len(steps) > 0 && steps[0].version == 0 // tables of version 1 exist, so their CREATE TABLE does nothing
	if s.Dialect != Postgres && !converts {
		steps = s.fold(steps)
	}

	var b strings.Builder
	for _, step := range steps {
		b.WriteString("-- " + s.Component + ": " + step.Name + "\n")
		if step.Run != nil {
			b.WriteString("-- SQL cannot do this. For it and the remaining steps, run: sekali migrate --apply\n")
			return b.String(), false
		}

		if step.isOnline() && s.Dialect == Postgres {
			b.WriteString("-- This leaves out a table above 1 MiB, whose writers would have to wait. For that, run outside a transaction:\n" +
				"-- " + s.concurrently(step) + "\n" + s.ifSmall(step) + ";\n")
			continue
		}

		for _, one := range statements(step.SQL) {
			if step.version > 0 {
				one = s.repeatable(one)
			} else {
				one = s.qualify(one)
			}
			b.WriteString(one + ";\n")
		}
	}
	return b.String(), true
}

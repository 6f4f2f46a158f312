package sqldb

import (
	"context"
	"database/sql"
	"embed"
	"io/fs"
	"log/slog"
	"regexp"
	"strings"
	"sync"
)

// Migrations create and upgrade the tables of one part of the schema, such as the outbox, in one dialect.
//
// The catalog of the database decides what is due, so it does not matter whether Migrate, a
// migration tool or a killed process made the tables. The table sekali_schema records each
// part's version and the oldest reader that it allows: a release refuses tables that are too
// new for it.
//
// To change a table, raise SchemaVersion, and add a file with that version in its name, such as 0021_v11_what.sql,
// for each dialect. Its statements have these forms, each ending in a semicolon at the end of a line:
//
//	CREATE TABLE IF NOT EXISTS name (...);
//	CREATE [UNIQUE] INDEX [IF NOT EXISTS] name ON table (...);
//	ALTER TABLE name ADD COLUMN column type;
//
// Code can rely on such an addition, because Check refuses tables without it. The exception is an index on an Adoptable
// table, see migrate_online.go. The previous release must work with each addition.
type Migrations struct {
	// Component is its name in sekali_schema.
	Component string
	// Dialect of the files.
	Dialect *Dialect
	// Files run in the order of their names. The first statement creates the main table.
	Files Files
	// Upgrade converts tables of version 1, in order and before Files. While one of its steps is due,
	// the tables cannot be opened.
	Upgrade []Step
	// Former lists the tables that only Upgrade knows.
	Former []string
	// Adoptable lists the tables that a user may have made, each with the columns of our CREATE TABLE.
	Adoptable map[string][]string

	// Schema of the tables, not quoted. Defaults to that of the connection.
	Schema string
	// Table is the user's name for the main table, not quoted. Defaults to the name in Files.
	Table string
	// Rename puts Schema and Table into a statement. It may append to the name of an online index. Defaults to nil.
	Rename func(text string) string
	// Home is PostgreSQL's schema for the tables of all parts, not quoted, unless Schema is set. Apply creates it.
	// Defaults to the Home of an earlier migration, and otherwise to the first schema of the search path.
	Home string
	// Grants are given by Apply and by scripts. Defaults to none.
	Grants []Grant
	// Logger hears of a long wait for another migration. Defaults to slog.Default().
	Logger *slog.Logger

	allComponents bool // the catalog also lists the tables of other components
}

// Step is one change. After a crash on MySQL it runs again, as long as it is due.
type Step struct {
	// Name says what the step does.
	Name string
	// Due reports whether the tables need the step.
	Due func(c Catalog) bool
	// SQL has statements that end in a semicolon at the end of a line. They commit together, so on
	// MySQL a step has either one DDL statement or none.
	SQL string
	// Run does what SQL cannot. conn has an open transaction.
	Run func(ctx context.Context, conn *sql.Conn) error

	version int
	creates string // the table that SQL creates, if any
	adds    object // the column that SQL adds, if any
	online  object // the index that SQL adds, if it is built online
	records bool   // it is one of recordSteps
	seeds   string // the table into which SQL inserts row 0, if any
}

var (
	createTable = regexp.MustCompile(`^CREATE TABLE IF NOT EXISTS (\w+)`)
	createIndex = regexp.MustCompile(`^CREATE (?:UNIQUE )?INDEX (?:IF NOT EXISTS )?(\w+) ON (\w+) (.*)`)
	addColumn   = regexp.MustCompile(`^ALTER TABLE (\w+) ADD COLUMN ((\w+) .*)`)
	insertZero  = regexp.MustCompile(`^INSERT [A-Z ]*INTO (\w+) \(id,.* VALUES \(0,`)
)

type file struct {
	name, text string
	version    int
	steps      []Step
}

// Files are parsed migration files, in the order of their names. They are shared, and never change.
type Files []file

type embeddedFolder struct {
	root embed.FS
	path string
}

// parsedFolders has the Files of each embeddedFolder. Every Open needs them.
var parsedFolders sync.Map

// EmbeddedFiles is ParseFiles for a folder of root. It remembers the result.
func EmbeddedFiles(root embed.FS, path string) Files {
	key := embeddedFolder{root, path}
	found, _ := parsedFolders.Load(key)
	if files, known := found.(Files); known {
		return files
	}

	folder, err := fs.Sub(root, path)
	if err != nil {
		panic(err) // the folder is embedded
	}
	files := ParseFiles(folder)
	parsedFolders.Store(key, files)
	return files
}

// ParseFiles reads the SQL files of a folder. It panics if it cannot read a file, or if StepOf refuses a statement.
func ParseFiles(folder fs.FS) (files Files) {
	names, err := fs.Glob(folder, "*.sql")
	if err != nil {
		panic(err) // the pattern is constant
	}

	for _, name := range names {
		text, err := fs.ReadFile(folder, name)
		if err != nil {
			panic(err) // the files are embedded
		}

		f := file{name: name, text: strings.ReplaceAll(string(text), "\r\n", "\n"), version: versionOf(name)}
		for _, statement := range statements(f.text) {
			step := StepOf(statement)
			step.version = f.version
			f.steps = append(f.steps, step)
		}
		files = append(files, f)
	}
	return files
}

// statements splits a text, and drops its comments and semicolons.
func statements(text string) (all []string) {
	var code strings.Builder
	for line := range strings.Lines(text + "\n") {
		if !strings.HasPrefix(line, "--") {
			code.WriteString(line)
		}
	}

	for one := range strings.SplitSeq(code.String(), ";\n") {
		if one = strings.TrimSpace(one); one != "" {
			all = append(all, one)
		}
	}
	return all
}

// steps returns one step for each statement of the files.
func (s Migrations) steps() (steps []Step) {
	for _, f := range s.Files {
		for _, step := range f.steps {
			steps = append(steps, s.spare(step))
		}
	}
	return steps
}

// StepOf returns a step that is due while what the statement creates is missing. It panics if the
// statement has none of the forms that files may use.
func StepOf(text string) Step {
	if m := createTable.FindStringSubmatch(text); m != nil {
		due := func(c Catalog) bool { return !c.Table(m[1]) }
		return Step{Name: "create table " + m[1], SQL: text, Due: due, creates: m[1]}
	}
	if m := createIndex.FindStringSubmatch(text); m != nil {
		return Step{Name: "create index " + m[1], SQL: text, Due: func(c Catalog) bool { return !c.Index(m[2], m[1]) }}
	}
	if m := addColumn.FindStringSubmatch(text); m != nil {
		name := "add column " + m[1] + "." + m[3]
		due := func(c Catalog) bool { return !c.Column(m[1], m[3]) }
		return Step{Name: name, SQL: text, Due: due, adds: object{m[1], "column", m[3]}}
	}
	if m := insertZero.FindStringSubmatch(text); m != nil {
		due := func(c Catalog) bool { return !c.rowZero[m[1]] }
		return Step{Name: "insert row 0 of " + m[1], SQL: text, Due: due, seeds: m[1]}
	}
	panic("migrate: the catalog cannot show whether this statement is due: " + text)
}

// main returns the name that the main table has in the files.
func (s Migrations) main() string {
	return s.Files[0].steps[0].creates
}

func (s Migrations) rename(text string) string {
	if s.Rename == nil {
		return text
	}
	return s.Rename(text)
}

package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// fileFormat is what a migration tool expects of its files.
type fileFormat struct {
	head, extension string
	// noTransaction begins a file whose only statement must run outside a transaction.
	noTransaction string
}

// No format has a down migration: it would drop claims, and the previous release runs on the new tables.
var fileFormats = map[string]fileFormat{
	"goose":          {head: "-- +goose Up\n", extension: ".sql", noTransaction: "-- +goose NO TRANSACTION\n"},
	"golang-migrate": {extension: ".up.sql"},
}

func (a *app) printMigrations(ctx context.Context, m migration) error {
	if m.dir != "" && m.from == 0 {
		m.from = sqldb.LastPartialVersion // those files also fit an empty database
	}

	r, scripts, err := a.migrationScripts(ctx, m)
	if err != nil {
		return err
	}
	if m.dir != "" {
		return a.writeMigrations(m, r, scripts)
	}

	for _, script := range scripts {
		r.SQL += script.SQL
	}
	a.out.Object(r, func() {
		a.out.Linef("-- Sekali's schema, version %d to %d, in %q\n%s", r.Version, r.Latest, r.Database, advice.Read(r.SQL))
	})

	if r.Version > 0 {
		for _, script := range scripts {
			for _, statement := range script.Online {
				a.stderr.Linef("sekali: the script builds no index on a table above 1 MiB. After it, run outside a transaction: %s", statement)
			}
		}
	}

	if scripts[0].Partial {
		return leftf("SQL cannot express all steps: after the script, run: %s", advice.Migrate.Flags("--apply"))
	}
	return nil
}

func (a *app) migrationScripts(ctx context.Context, m migration) (schemaReport, []sqldb.Script, error) {
	r := schemaReport{Database: m.dialect, Version: m.from, Latest: sqldb.SchemaVersion, Due: []string{}}
	dialect := m.dialect

	if dialect == "" {
		o, err := a.scriptTarget()
		if err != nil {
			return r, nil, err
		}
		if !m.offline() {
			series, states, err := a.inspectSchema(ctx, m, &o)
			if err != nil {
				return r, nil, err
			}
			return reportOf(o, series, states), []sqldb.Script{series.Due(states)}, nil
		}
		r.Database = o.source.String()
		dialect = dialects[o.source.Kind]
	}

	dialect, err := oneOf("--dialect", dialect, slices.Sorted(maps.Values(dialects)))
	if err != nil {
		return r, nil, err
	}
	series, err := m.series(dialect, sqldb.Parts)
	if err != nil {
		return r, nil, err
	}
	return r, series.From(m.from), nil
}

// scriptTarget returns the one database that a script is for.
func (a *app) scriptTarget() (openInbox, error) {
	targets, err := a.migrationTargets()
	if err != nil {
		return openInbox{}, usagef("%s. To print SQL without a database, add --dialect postgres, mysql or sqlite", err)
	}

	if len(targets) > 1 && targets[1].name != "" {
		return openInbox{}, usagef("there are several inboxes, and a script is for one database: choose it with --in NAME")
	}
	if len(targets) > 1 {
		a.stderr.Linef("sekali: the script is for inbox %s: for the database of --db, give no inbox", targets[0].name)
	}
	return targets[0], nil
}

// onlineNote explains a statement of Script.Online, which cannot have a condition.
const onlineNote = "-- This builds an index without blocking writers, so it must run outside a transaction.\n" +
	"-- If you made the table yourself, and it lacks these columns, replace the statement with SELECT 1.\n"

// numberedFile matches the files of both tools, whether their numbers count up or are timestamps.
var numberedFile = regexp.MustCompile(`^(\d+)_(.*?)(\.up|\.down)?\.(sql|go)$`)

// writeMigrations adds a file for each script that the folder does not have yet. A tool has perhaps applied the existing
// files, so none is changed, and the new ones get higher numbers.
func (a *app) writeMigrations(m migration, r schemaReport, scripts []sqldb.Script) error {
	tool, err := oneOf("--format", m.format, slices.Sorted(maps.Keys(fileFormats)))
	if err != nil {
		return err
	}
	format := fileFormats[tool]

	folder, err := readMigrationFolder(m.dir)
	if err != nil {
		return failf("--dir: %s", err)
	}

	add := func(title, text string) error {
		folder.last++
		path := filepath.Join(m.dir, fmt.Sprintf("%0*d_%s%s", folder.width, folder.last, title, format.extension))
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil { //nolint:gosec // source code
			return failf("--dir: %s", err)
		}
		r.Files = append(r.Files, path)
		return nil
	}

	for _, script := range scripts {
		title := fmt.Sprintf("sekali_v%d", script.Version)
		if m.from == sqldb.SchemaVersion {
			title = "sekali_grants"
		} else if slices.Contains(folder.titles, title) {
			continue
		}
		if script.SQL == "" {
			continue
		}

		if err := add(title, format.head+script.SQL); err != nil {
			return err
		}
		for _, statement := range script.Online {
			if err := add(title+"_index", format.noTransaction+format.head+onlineNote+statement+";\n"); err != nil {
				return err
			}
		}
	}

	a.out.Object(r, func() {
		for _, path := range r.Files {
			a.out.Linef("Wrote %s", path)
		}
		if len(r.Files) == 0 {
			a.out.Linef("Wrote nothing: %s needs no new file for version %d. For a file with only grants, add --from %d.",
				m.dir, r.Latest, r.Latest)
		}
	})
	return nil
}

// migrationFolder describes the numbered files of a folder.
type migrationFolder struct {
	titles []string // the names, without number and extension
	last   uint64   // the highest number
	width  int      // its digits
}

// readMigrationFolder creates the folder if it is missing.
func readMigrationFolder(dir string) (migrationFolder, error) {
	folder := migrationFolder{width: 5}
	if err := os.MkdirAll(dir, 0o755); err != nil { //nolint:gosec // source code
		return folder, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return folder, err
	}

	for _, entry := range entries {
		found := numberedFile.FindStringSubmatch(entry.Name())
		if found == nil {
			continue
		}
		number, err := strconv.ParseUint(found[1], 10, 63)
		if err != nil {
			return folder, err
		}

		folder.titles = append(folder.titles, found[2])
		if number >= folder.last {
			folder.last = number
			folder.width = len(found[1])
		}
	}
	return folder, nil
}

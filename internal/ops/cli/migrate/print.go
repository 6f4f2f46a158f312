package migrate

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
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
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

func (a *app) printMigrations(ctx context.Context, m schemas.Migration) error {
	if m.Dir != "" && m.From == 0 {
		m.From = sqldb.LastPartialVersion // those files also fit an empty database
	}

	r, scripts, err := a.migrationScripts(ctx, m)
	if err != nil {
		return err
	}
	if m.Dir != "" {
		return a.writeMigrations(m, r, scripts)
	}

	for _, script := range scripts {
		r.SQL += script.SQL
	}
	a.Out.Object(r, func() {
		a.Out.Linef("-- Sekali's schema, version %d to %d, in %q\n%s", r.Version, r.Latest, r.Database, advice.Read(r.SQL))
	})

	if r.Version > 0 {
		for _, script := range scripts {
			for _, statement := range script.Online {
				a.Stderr.Linef("sekali: the script builds no index on a table above 1 MiB. After it, run outside a transaction: %s", statement)
			}
		}
	}

	if scripts[0].Partial {
		return exit.Leftf("SQL cannot express all steps: after the script, run: %s", advice.Migrate.Flags("--apply"))
	}
	return nil
}

func (a *app) migrationScripts(ctx context.Context, m schemas.Migration) (schemas.Report, []sqldb.Script, error) {
	r := schemas.Report{Database: m.Dialect, Version: m.From, Latest: sqldb.SchemaVersion, Due: []string{}}
	dialect := m.Dialect

	if dialect == "" {
		o, err := a.scriptTarget()
		if err != nil {
			return r, nil, err
		}
		if !m.Offline() {
			series, states, err := schemas.Inspect(ctx, a.App, m, &o)
			if err != nil {
				return r, nil, err
			}
			return schemas.ReportOf(o, series, states), []sqldb.Script{series.Due(states)}, nil
		}
		r.Database = o.Source.String()
		dialect = schemas.Dialects[o.Source.Kind]
	}

	dialect, err := usage.OneOf("--dialect", dialect, slices.Sorted(maps.Values(schemas.Dialects)))
	if err != nil {
		return r, nil, err
	}
	series, err := m.Series(dialect, sqldb.Parts)
	if err != nil {
		return r, nil, err
	}
	return r, series.From(m.From), nil
}

// scriptTarget returns the one database that a script is for.
func (a *app) scriptTarget() (databases.Inbox, error) {
	targets, err := a.migrationTargets()
	if err != nil {
		return databases.Inbox{}, exit.Usagef("%s. To print SQL without a database, add --dialect postgres, mysql or sqlite", err)
	}

	if len(targets) > 1 && targets[1].Name != "" {
		return databases.Inbox{}, exit.Usagef("there are several inboxes, and a script is for one database: choose it with --in NAME")
	}
	if len(targets) > 1 {
		a.Stderr.Linef("sekali: the script is for inbox %s: for the database of --db, give no inbox", targets[0].Name)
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
func (a *app) writeMigrations(m schemas.Migration, r schemas.Report, scripts []sqldb.Script) error {
	tool, err := usage.OneOf("--format", m.Format, slices.Sorted(maps.Keys(fileFormats)))
	if err != nil {
		return err
	}
	format := fileFormats[tool]

	folder, err := readMigrationFolder(m.Dir)
	if err != nil {
		return exit.Failf("--dir: %s", err)
	}

	add := func(title, text string) error {
		folder.last++
		path := filepath.Join(m.Dir, fmt.Sprintf("%0*d_%s%s", folder.width, folder.last, title, format.extension))
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil { //nolint:gosec // source code
			return exit.Failf("--dir: %s", err)
		}
		r.Files = append(r.Files, path)
		return nil
	}

	for _, script := range scripts {
		title := fmt.Sprintf("sekali_v%d", script.Version)
		if m.From == sqldb.SchemaVersion {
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

	a.Out.Object(r, func() {
		for _, path := range r.Files {
			a.Out.Linef("Wrote %s", path)
		}
		if len(r.Files) == 0 {
			a.Out.Linef("Wrote nothing: %s needs no new file for version %d. For a file with only grants, add --from %d.",
				m.Dir, r.Latest, r.Latest)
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

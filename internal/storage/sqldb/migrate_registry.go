package sqldb

import "fmt"

// MigrationSource has a component's embedded migration files.
type MigrationSource interface {
	// Migrations returns the migrations for a dialect. table is the inbox's Config.Table.
	Migrations(d *Dialect, table string) (Migrations, error)
}

type sourceName struct{ component, dialect string }

var sources = make(map[sourceName]MigrationSource)

// RegisterMigrations lets the CLI find migrations that their package does not export. Call it only while
// packages are initialized.
func RegisterMigrations(component string, d *Dialect, source MigrationSource) {
	sources[sourceName{component, d.Name}] = source
}

// FindSeries returns the migrations of parts. table is the inbox's Config.Table, and home and grants are as in Migrations.
func FindSeries(parts []string, dialect, table, home string, grants []Grant) (Series, error) {
	series := make(Series, len(parts))
	for i, name := range parts {
		part, err := FindMigrations(name, dialect, table)
		if err != nil {
			return nil, err
		}

		part.Grants = grants
		if part.Schema == "" {
			part.Home = home
		}
		series[i] = part
	}
	return series, nil
}

// FindMigrations returns the migrations of a component that the program links.
func FindMigrations(component, dialect, table string) (Migrations, error) {
	source, ok := sources[sourceName{component, dialect}]
	if !ok {
		return Migrations{}, fmt.Errorf("there is no component %q for %s", component, dialect)
	}
	return source.Migrations(dialects[dialect], table)
}

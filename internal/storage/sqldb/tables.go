package sqldb

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Tables are the migrations of one package.
type Tables struct {
	component string
	schema    embed.FS
	upgrade   Upgrade
}

// Upgrade returns the steps from version 1 for a dialect, see Migrations.
type Upgrade func(d *Dialect) []Step

// NewTables is for a variable of the package with the name component. schema has a folder "schema"
// with a folder for each dialect. upgrade may be nil.
func NewTables(component string, schema embed.FS, upgrade Upgrade) Tables {
	t := Tables{component: component, schema: schema, upgrade: upgrade}
	for _, d := range dialects {
		RegisterMigrations(component, d, t)
	}
	return t
}

// Migrations implements MigrationSource. The names of the tables are fixed.
func (t Tables) Migrations(d *Dialect, _ string) (Migrations, error) { return t.files(d), nil }

func (t Tables) files(d *Dialect) Migrations {
	s := Migrations{Component: t.component, Dialect: d, Files: EmbeddedFiles(t.schema, "schema/"+d.Name)}
	if t.upgrade != nil {
		s.Upgrade = t.upgrade(d)
	}
	return s
}

// Migrate runs the migrations that are due. It is safe to call from several processes at once.
func (t Tables) Migrate(ctx context.Context, pool *sql.DB) error {
	d, err := detect(ctx, pool)
	if err != nil {
		return err
	}
	return t.files(d).Run(ctx, pool)
}

// Open is the func Open, but it also checks the schema version, and sets DB.Catalog.
func (t Tables) Open(ctx context.Context, pool *sql.DB, table string) (*DB, error) {
	d, err := detect(ctx, pool)
	if err != nil {
		return nil, err
	}
	s, err := d.findSession(ctx, pool, table)
	if err != nil {
		return nil, err
	}
	if err := d.checkSession(ctx, pool, s, t.component); err != nil {
		return nil, err
	}

	db, err := d.newDB(pool, s, table)
	if err != nil {
		return nil, err
	}

	migrations := t.files(db.Dialect)
	migrations.allComponents = true
	db.Catalog, err = migrations.Check(ctx, pool, t.packageName())
	if _, ok := errors.AsType[*VersionError](err); ok {
		err = driver.ConfigErrorf("check the schema", "%w", err)
	}
	return db, err
}

// Beside reports whether the database of another component has these tables, too. Like Open, it refuses an older schema.
// Only the first success for db reads the catalog.
func (t Tables) Beside(ctx context.Context, db *DB, table string) (bool, error) {
	_, err := db.Beside(ctx, table)
	if errors.Is(err, ErrNoTable) {
		return false, db.Hidden(ctx, t.component, table)
	}
	if _, checked := db.checked.Load(t.component); checked || err != nil {
		return err == nil, err
	}

	if _, err := t.files(db.Dialect).Check(ctx, db.pool, t.packageName()); err != nil {
		return false, err
	}
	db.checked.Store(t.component, true)

	return true, nil
}

// packageName names the public package whose Migrate creates the tables.
func (t Tables) packageName() string {
	if t.component == "queues" {
		return "sqlqueue"
	}
	return t.component
}

// Schema is Text for the func Schema of a public package. Its error names that package.
func (t Tables) Schema(dialect string) (string, error) {
	text, err := t.Text(dialect)
	if err != nil {
		return "", driver.ConfigErrorf("schema of "+t.packageName(), "%w", err)
	}

	return text, nil
}

// Text returns the statements for a dialect: "postgres", "mysql" (also for MariaDB) or "sqlite".
func (t Tables) Text(dialect string) (string, error) {
	d, ok := dialects[dialect]
	if !ok {
		return "", fmt.Errorf("dialect %q: use one of %s", dialect, strings.Join(slices.Sorted(maps.Keys(dialects)), ", "))
	}
	return t.files(d).Text(), nil
}

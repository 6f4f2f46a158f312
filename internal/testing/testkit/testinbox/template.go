package testinbox

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// serviceComponents have the tables that service.Open needs.
var serviceComponents = []string{"inbox", "outbox", "calls", "dlq", "order", "endpoint", "replay", "queues"}

// NewServiceSource is [NewMigratedSource] with all the tables of a service.
func NewServiceSource(t testing.TB, driver string) string {
	t.Helper()
	return NewMigratedSource(t, driver, serviceComponents...)
}

// NewServiceFile is [NewServiceSource] for SQLite, and returns the path of the file.
func NewServiceFile(t testing.TB) string {
	t.Helper()
	return NewMigratedFile(t, serviceComponents...)
}

// NewMigratedSource is [NewSource] with the tables of some components, which are named as in "sekali migrate". The test
// must link their packages. On PostgreSQL and SQLite, it copies a template, which is much cheaper than a migration.
func NewMigratedSource(t testing.TB, driver string, components ...string) string {
	t.Helper()
	switch driver {
	case "mysql":
		source := NewSource(t, driver)
		migrate(t, "mysql", source, components)
		return source
	case "sqlite":
		return sqliteinbox.DSN(NewMigratedFile(t, components...))
	}

	source := testkit.CopyPostgresDatabase(t, postgresTemplate(t, components))
	renameOutbox(t, "postgres", source, components)

	return source
}

// NewMigratedFile is [NewMigratedSource] for SQLite, and returns the path of the file.
func NewMigratedFile(t testing.TB, components ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.db")
	testkit.Must(t, os.WriteFile(path, sqliteTemplate(t, components), 0o600))
	renameOutbox(t, "sqlite", sqliteinbox.DSN(path), components)

	return path
}

// templates are those that this process has used, by their components.
var templates = struct {
	sync.Mutex

	postgres map[string]string // the name of the database
	sqlite   map[string][]byte // the content of the file
}{postgres: map[string]string{}, sqlite: map[string][]byte{}}

func postgresTemplate(t testing.TB, components []string) (name string) {
	t.Helper()
	templates.Lock()
	defer templates.Unlock()

	key := strings.Join(components, " ")
	if known, ok := templates.postgres[key]; ok {
		return known
	}

	digest := sha256.New()
	for _, m := range migrationsOf(t, "postgres", components) {
		digest.Write([]byte(m.Text()))
	}
	name = fmt.Sprintf("sekali_template_%.8x", digest.Sum(nil))
	testkit.PostgresTemplate(t, name, func(url string) { migrate(t, "postgres", url, components) })
	templates.postgres[key] = name

	return name
}

func sqliteTemplate(t testing.TB, components []string) []byte {
	t.Helper()
	templates.Lock()
	defer templates.Unlock()

	key := strings.Join(components, " ")
	if known, ok := templates.sqlite[key]; ok {
		return known
	}

	path := filepath.Join(t.TempDir(), "template.db")
	migrate(t, "sqlite", sqliteinbox.DSN(path), components)
	content, err := os.ReadFile(path) // closing the last connection has moved the write-ahead log into the file
	testkit.Must(t, err)
	templates.sqlite[key] = content

	return content
}

func migrationsOf(t testing.TB, dialect string, components []string) sqldb.Series {
	t.Helper()
	series, err := sqldb.FindSeries(components, dialect, "", "", nil)
	testkit.Must(t, err)

	return series
}

// migrate leaves no connection open. Each dialect has a driver of the same name.
func migrate(t testing.TB, dialect, source string, components []string) {
	t.Helper()
	db := testkit.Pool(t, dialect, source)
	for _, m := range migrationsOf(t, dialect, components) {
		testkit.Must(t, m.Run(t.Context(), db))
	}
	testkit.Must(t, db.Close())
}

// renameOutbox replaces the only random value that a migration writes. With the template's name, two outboxes would count
// as one.
func renameOutbox(t testing.TB, dialect, source string, components []string) {
	t.Helper()
	if !slices.Contains(components, "outbox") {
		return
	}

	db := testkit.Pool(t, dialect, source)
	name := sha256.Sum256([]byte(rand.Text()))
	testkit.Exec(t, db, fmt.Sprintf("UPDATE sekali_outbox_relay SET holder = '%.16x' WHERE id = 0", name[:]))
	testkit.Must(t, db.Close())
}

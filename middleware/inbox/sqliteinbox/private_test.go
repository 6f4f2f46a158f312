//go:build unix

package sqliteinbox_test

import (
	"database/sql"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// The test is not parallel, because the umask belongs to the whole process.
func TestANewDatabaseIsPrivate(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o022))
	ownDSN := func(path string) string { return "file:" + path + "?_pragma=journal_mode(WAL)" }
	createOrders := func(t *testing.T, db *sql.DB) { testkit.Exec(t, db, "CREATE TABLE orders (id INT)") }

	for _, c := range []struct {
		name   string
		dsn    func(path string) string
		exists fs.FileMode // of an empty file; 0 means that there is none
		first  func(*testing.T, *sql.DB)
		want   fs.FileMode
	}{
		{name: "our DSN", dsn: sqliteinbox.DSN, want: 0o600},
		{name: "our DSN, and the user's tables come first", dsn: sqliteinbox.DSN, first: createOrders, want: 0o600},
		{name: "the user's DSN", dsn: ownDSN, want: 0o600},
		{name: "the user's database keeps its mode", dsn: ownDSN, first: createOrders, want: 0o644},
		{name: "a file for a group keeps its mode", dsn: sqliteinbox.DSN, exists: 0o640, want: 0o640},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "shop.db")
			if c.exists != 0 {
				testkit.Must(t, os.WriteFile(path, nil, c.exists))
			}
			db := open(t, c.dsn(path))
			if c.first != nil {
				c.first(t, db)
			}
			testkit.Must(t, sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}))

			for _, file := range []string{path, path + "-wal", path + "-shm"} {
				info, err := os.Stat(file)
				testkit.Must(t, err)
				if mode := info.Mode().Perm(); mode != c.want {
					t.Errorf("%s has the mode %o, want %o", filepath.Base(file), mode, c.want)
				}
			}
		})
	}
}

func TestADatabaseInMemoryGetsNoFile(t *testing.T) {
	t.Chdir(t.TempDir())
	sqliteinbox.DSN(":memory:")
	if files, err := os.ReadDir("."); err != nil || len(files) > 0 {
		t.Errorf("the folder has %v, %v", files, err)
	}
}

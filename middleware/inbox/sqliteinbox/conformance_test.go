package sqliteinbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestInbox(t *testing.T) {
	t.Parallel()
	inboxtest.Run(t, inboxtest.Config{
		Database:  newDatabase,
		OneWriter: true,
		Refused:   []string{"/* x */ COMMIT", "BEGIN IMMEDIATE", "END TRANSACTION", "ROLLBACK TO sekali_claim", "RELEASE 'sekali_claim'"},
		Undoes: []string{
			"INSERT OR ROLLBACK INTO taken VALUES (1)",
			"WITH x(n) AS (SELECT 1) INSERT OR ROLLBACK INTO taken SELECT n FROM x",
			"INSERT INTO unique_or_rollback VALUES (1)",
			"INSERT INTO raises VALUES (1)",
			"INSERT INTO blobs VALUES (zeroblob(100000000))", // the disk is full
		},
		UndoesItself: true,
		Leftovers:    []string{"PRAGMA query_only = 1", "PRAGMA case_sensitive_like = 1"},
		Endless:      endless,
		Earlier:      func(column string, seconds int) string { return fmt.Sprintf("%s - %d", column, 1000*seconds) },
	})
}

const endless = "WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT count(*) AS n FROM c"

// newDatabase makes a file with the tables, and with some that undo transactions.
func newDatabase(t *testing.T) inboxtest.Database {
	t.Helper()
	dsn := sqliteinbox.DSN(filepath.Join(t.TempDir(), "inbox.db")) + "&_pragma=max_page_count(2000)"
	db := open(t, dsn)
	if err := sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	run(t, db, "CREATE TABLE taken (n INTEGER PRIMARY KEY)", "INSERT INTO taken VALUES (1)",
		"CREATE TABLE unique_or_rollback (n INTEGER UNIQUE ON CONFLICT ROLLBACK)", "INSERT INTO unique_or_rollback VALUES (1)",
		"CREATE TABLE blobs (b BLOB)", "CREATE TABLE raises (n INTEGER)", "CREATE TRIGGER raise BEFORE INSERT ON raises BEGIN SELECT RAISE(ROLLBACK, 'no'); END")
	return inboxtest.SQL(db, func(t *testing.T, c inbox.Config, maxConns int) *inbox.Inbox {
		t.Helper()
		db := open(t, dsn)
		db.SetMaxOpenConns(maxConns)
		box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: c})
		if err != nil {
			t.Fatal(err)
		}
		return box
	})
}

func open(t *testing.T, dsn string) *sql.DB {
	t.Helper()
	db, err := sql.Open("sqlite", dsn)
	if err != nil {
		t.Fatal(err)
	}
	return closing(t, db)
}

func closing(t *testing.T, db *sql.DB) *sql.DB {
	t.Helper()
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Errorf("close: %v", err)
		}
	})
	return db
}

func run(t *testing.T, db *sql.DB, statements ...string) {
	t.Helper()
	for _, s := range statements {
		if _, err := db.ExecContext(t.Context(), s); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
}

func count(t *testing.T, db *sql.DB, query string) (n int) {
	t.Helper()
	if err := db.QueryRowContext(t.Context(), query).Scan(&n); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

// boxOn opens an inbox with the consumer "c" on a pool, and creates its tables.
func boxOn(t *testing.T, db *sql.DB, c sqliteinbox.Config) *inbox.Inbox {
	t.Helper()
	c.Service = "shop"
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if err := sqliteinbox.Migrate(t.Context(), db, c); err != nil {
		t.Fatal(err)
	}
	box, err := sqliteinbox.Open(t.Context(), db, c)
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
		t.Fatal(err)
	}
	return box
}

// newFile opens a pool on a new file.
func newFile(t *testing.T) *sql.DB {
	t.Helper()
	return open(t, sqliteinbox.DSN(filepath.Join(t.TempDir(), "a.db")))
}

func claim(key string) inbox.Claim { return inbox.Claim{Consumer: "c", Key: key} }

func none(context.Context) error { return nil }

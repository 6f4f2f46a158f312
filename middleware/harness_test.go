package middleware_test

import (
	"context"
	"database/sql"
	"path/filepath"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// world is a real inbox on SQLite, with a table for the effects of handlers.
type world struct {
	t   testing.TB
	db  *sql.DB
	box *inbox.Inbox
	log *testkit.Log
}

const (
	topic    = "orders"
	consumer = "stock"
)

func newWorld(t testing.TB) *world {
	t.Helper()
	db := testkit.StrictPool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "test.db")))
	testkit.Must(t, sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}))
	testkit.Exec(t, db, "CREATE TABLE effects (name TEXT NOT NULL)")

	box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: inbox.Config{Service: "test"}})
	testkit.Must(t, err)

	return &world{t: t, db: db, box: box, log: new(testkit.Log)}
}

func (w *world) effects(name string) int {
	w.t.Helper()
	return testkit.Count(w.t, w.db, "SELECT count(*) FROM effects WHERE name = ?", name)
}

// effect is what a handler does: a write in the claim's transaction.
func effect(ctx context.Context, name string) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES (?)", name)
	return err
}

package servicetest_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const emptyTables = `DO $$ BEGIN
	EXECUTE (SELECT 'TRUNCATE ' || string_agg(quote_ident(tablename), ', ') FROM pg_tables
		WHERE schemaname = current_schema() AND tablename NOT IN ('sekali_schema', 'goose_db_version'));
END $$`

func startFresh(t *testing.T, db *sql.DB, broker string, config service.Config, addHandlers func(*service.App)) *service.App {
	if _, err := db.ExecContext(t.Context(), emptyTables); err != nil {
		t.Fatal(err)
	}
	if strings.HasPrefix(broker, "kafka") { // a new group, which skips the records of earlier tests
		broker += "?start=newest&group=test-" + rand.Text() + ".*"
	}

	app, err := service.Open(t.Context(), pginbox.Database(db, pginbox.Config{}), broker, config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // before the next test empties the tables
		if err := errors.Join(app.Stop(context.Background()), app.Close()); err != nil {
			t.Error(err)
		}
	})

	addHandlers(app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return app
}

// Integration tests on a real broker share one PostgreSQL database. Each test calls startFresh after your migrations have run,
// and no two of them run in parallel. Replace goose_db_version with the table of your migration tool.
func Example_resetTheDatabase() {
	var (
		t           = new(testing.T) // of your test
		db          *sql.DB
		config      service.Config     // as in production
		addHandlers func(*service.App) // as your main does
	)

	app := startFresh(t, db, os.Getenv("TEST_BROKER_URL"), config, addHandlers)

	orders := service.Topic[string]{Name: "orders"}
	if err := app.InTx(t.Context(), func(ctx context.Context) error { return orders.Publish(ctx, app, "o-1") }); err != nil {
		t.Fatal(err)
	}
	// Now poll your tables for the effect of the message.
}

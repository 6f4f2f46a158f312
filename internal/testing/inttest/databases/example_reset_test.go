package databases_test

// The reset recipe of docs/guides/testing.md. Users copy it from an Example of package servicetest, which has no broker.

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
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

// testedShop is a service whose integration tests share one database, and all send the same order.
type testedShop struct {
	db     *sql.DB
	topic  service.Topic[string]
	config service.Config
	log    testkit.Log
}

func newTestedShop(t *testing.T) *testedShop {
	s := &testedShop{db: testkit.Pool(t, "postgres", testkit.NewPostgresDatabase(t))}
	s.topic = service.Topic[string]{Name: testkit.Name(t), EventID: func(id string) string { return id }}
	s.config = service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, KeepSent: service.Day, Logger: s.log.Logger()}
	testkit.Exec(t, s.db, "CREATE TABLE orders (id TEXT)")

	return s
}

func (s *testedShop) addHandlers(app *service.App) {
	service.Handle(app, s.topic, func(ctx context.Context, id string) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO orders VALUES ($1)", id)
		return err
	}, service.Options{})
}

func (s *testedShop) order(t *testing.T, app *service.App) {
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return s.topic.Publish(ctx, app, "o-1") }))
	testkit.Until(t, "the order is stored", func() bool { return testkit.Count(t, s.db, "SELECT count(*) FROM orders") == 1 })
}

// startAsItIs starts without the recipe.
func (s *testedShop) startAsItIs(t *testing.T, broker string) (*service.App, error) {
	app, err := service.Open(t.Context(), pginbox.Database(s.db, pginbox.Config{}), broker, s.config)
	testkit.Must(t, err)
	t.Cleanup(func() {
		_ = app.Stop(context.Background()) // it repeats the error of Start
		app.Close()
	})
	s.addHandlers(app)

	return app, app.Start(t.Context())
}

func TestTheResetRecipeOnRabbitMQ(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newTestedShop(t)
	broker := testkit.NewVirtualHost(t)

	t.Run("claims vanish under the service", func(t *testing.T) {
		s.order(t, startFresh(t, s.db, broker, s.config, s.addHandlers))
		testkit.Exec(t, s.db, "TRUNCATE processed_messages")
		s.log.Line(t, "has lost commits", "#reset-the-database")
	})
	s.config.Migrate = false
	t.Run("a reset ends the hold", func(t *testing.T) {
		s.order(t, startFresh(t, s.db, broker, s.config, s.addHandlers))
	})

	other := testkit.NewVirtualHost(t)
	t.Run("a copy is refused on another broker", func(t *testing.T) {
		if _, err := s.startAsItIs(t, other); err == nil || !strings.Contains(err.Error(), "#a-copy-of-production") {
			t.Errorf("the start has ended with: %v", err)
		}
	})
	t.Run("and starts after a reset", func(t *testing.T) {
		s.order(t, startFresh(t, s.db, other, s.config, s.addHandlers))
	})
}

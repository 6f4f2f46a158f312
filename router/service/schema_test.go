package service_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOpenNamesAllMissingTables(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, dialect := range map[string]string{"postgres": "postgres", "pgx": "postgres", "mariadb": "mysql", "sqlite": "sqlite"} {
		_, err := service.Open(t.Context(), untunedStores[name](t), service.InProcess, service.Config{Name: "shop"})
		mentions(t, err, "inbox (missing), outbox (missing), dlq (missing), calls (missing, only for HandleCall)",
			"sekali migrate inbox outbox dlq calls order endpoint --print --dialect "+dialect)
	}
}

func TestOpenNamesTheTablesOfKeepSentOnlyWithIt(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	open(t, db, service.InProcess, service.Config{Name: "shop"})

	_, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop", KeepSent: service.Day})
	mentions(t, err, "replay (missing);", "sekali migrate replay --print --dialect sqlite")
}

func TestOpenNamesTheTableOfQueuesIfTheBrokerNeedsIt(t *testing.T) {
	t.Parallel()
	db, c := sqlite(t), service.Config{Name: "shop"}
	for _, url := range []string{"kafka+ssl://unused.invalid", "artemis://unused.invalid"} {
		_, err := service.Open(t.Context(), db, url, c)
		mentions(t, err, "queues (missing)", "endpoint queues --print")
	}

	_, err := service.OpenOn(t.Context(), db, memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop"), c)
	mentions(t, err, "endpoint queues --print")
}

func TestOpenNamesOutdatedTablesWithTheMissingOnes(t *testing.T) {
	t.Parallel()
	db := sqliteinbox.Database(sqlite(t).Pool, sqliteinbox.Config{Table: "claims"})
	open(t, db, service.InProcess, service.Config{Name: "shop"})
	testkit.Exec(t, db.Pool, "DROP TABLE sekali_outbox", "DROP TABLE sekali_runs",
		"ALTER TABLE sekali_calls DROP COLUMN answer_metadata")

	_, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
	mentions(t, err, "outbox (missing), dlq (incomplete), calls (version 2 of 3, only for HandleCall);",
		"sekali migrate outbox dlq calls --print --inbox DSN --table claims")
	if !errors.Is(err, outbox.ErrNoTable) || strings.Contains(err.Error(), "inbox (") {
		t.Errorf("the error is: %v", err)
	}
}

func TestRunNamesTheOptionalTablesThatItsHandlersNeed(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	testkit.Must(t, errors.Join(db.Migrate(t.Context()), outbox.Migrate(t.Context(), db.Pool), dlq.Migrate(t.Context(), db.Pool)))
	app, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	sendMails(app, testkit.ClosedAddress(t), nil)
	service.Handle(app, placed, ignore, service.Options{Order: &order.Config{}})
	mentions(t, app.Run(t.Context()), "sekali migrate calls --print", "sekali migrate order --print")
}

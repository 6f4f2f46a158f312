package service_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOpenNamesAllMissingTables(t *testing.T) {
	t.Parallel()
	for name, dialect := range map[string]string{"postgres": "postgres", "pgx": "postgres", "mariadb": "mysql", "sqlite": "sqlite"} {
		_, err := service.Open(t.Context(), untunedStores[name](t), service.InProcess, service.Config{Name: "shop"})
		mentions(t, err, "inbox (missing), outbox (missing), dlq (missing), calls (missing, only for HandleCall)",
			"sekali migrate inbox outbox dlq calls order endpoint --print --dialect "+dialect)
	}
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

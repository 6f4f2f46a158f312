package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOpenNamesAllMissingTables(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range []string{"postgres", "pgx", "mariadb", "sqlite"} {
		_, err := service.Open(t.Context(), untunedStores[name](t), service.InProcess, service.Config{Name: "shop"})
		mentions(t, err, "inbox (missing), outbox (missing), calls (missing), dlq (missing), order (missing), "+
			"endpoint (missing), replay (missing), queues (missing);", "sekali migrate --apply")
	}
}

func TestOpenNeedsEveryPartThatMigrateCreates(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	open(t, db, service.InProcess, service.Config{Name: "shop"})
	testkit.Exec(t, db.Pool, "DROP TABLE sekali_calls", "DROP TABLE sekali_order_held", "DROP TABLE sekali_responses",
		"DROP TABLE sekali_sent", "DROP TABLE sekali_queued")

	_, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
	mentions(t, err, ": calls (missing), order (missing), endpoint (missing), replay (missing), queues (missing);")
}

func TestOpenNamesOutdatedTablesWithTheMissingOnes(t *testing.T) {
	t.Parallel()
	db := sqliteinbox.Database(sqlite(t).Pool, sqliteinbox.Config{Table: "claims"})
	open(t, db, service.InProcess, service.Config{Name: "shop"})
	testkit.Exec(t, db.Pool, "DROP TABLE sekali_outbox", "DROP TABLE sekali_turns",
		"ALTER TABLE sekali_calls DROP COLUMN answer_metadata")

	_, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
	mentions(t, err, ": outbox (missing), calls (version 2), queues (version 7);", "sekali migrate --apply --table claims")
}

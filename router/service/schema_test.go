package service_test

import (
	"net/url"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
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

func TestOpenNamesTheMissingGrantsOfAllParts(t *testing.T) {
	t.Parallel()
	address, err := url.Parse(testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	owner := testkit.Pool(t, "postgres", address.String())
	open(t, pginbox.Database(owner, pginbox.Config{}), service.InProcess, service.Config{Name: "shop"})

	role := testkit.RoleName(t)
	testkit.Exec(t, owner, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO "+role,
		"REVOKE DELETE ON sekali_crashes, sekali_runs, sekali_responses, sekali_turns FROM "+role)
	t.Cleanup(func() { testkit.Exec(t, owner, "DROP OWNED BY "+role, "DROP ROLE "+role) })

	address.User = url.UserPassword(role, "secret")
	db := pginbox.Database(testkit.Pool(t, "postgres", address.String()), pginbox.Config{})
	_, err = service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop"})
	mentions(t, err, "sekali_crashes TO", "sekali_runs TO", "sekali_responses TO", "sekali_turns TO", "sekali_sent_id_seq TO")
}

package procedure

import (
	"database/sql"
	"path/filepath"
	"testing"
	"time"

	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func openProducer(t *testing.T, name string) system.Database {
	t.Helper()
	pool, err := sql.Open("sqlite", filepath.Join(t.TempDir(), name))
	testkit.Must(t, err)
	t.Cleanup(func() { pool.Close() })

	testkit.Must(t, outbox.Migrate(t.Context(), pool))
	testkit.Must(t, recovery.Tables.Migrate(t.Context(), pool))
	box, err := outbox.Open(t.Context(), pool, outbox.Config{AllowLossOnCrash: true, KeepSent: time.Hour})
	testkit.Must(t, err)

	return system.NewDatabase(system.Stores{Name: name, Outbox: box})
}

func TestNoStepTakesAnUnreachableDatabaseForAnEmptyOne(t *testing.T) {
	stock := openProducer(t, "stock")
	in := incidentOf(Config{}, restoredDB("stock", recovery.Replay, "placed"))
	in.system = &system.System{Databases: []system.Database{openProducer(t, "shop"), stock}}
	s := new(output).begin(stepCompare, in)

	readAll := func() map[string]error {
		errs := make(map[string]error)
		_, errs["originals"] = originalTest(t.Context(), in)
		_, errs["moves"] = reportMoves(t.Context(), s, in)
		_, errs["unread"] = listUnread(t.Context(), s, in)
		_, errs["unhandled"] = listUnhandled(t.Context(), in, reconcile.Selection{Database: "stock"}, nil)
		return errs
	}
	for name, err := range readAll() {
		equal(t, name, err, nil)
	}

	testkit.Must(t, stock.Pool.Close())
	for name, err := range readAll() {
		match(t, name, printed(findings{}, err), "error: *database is closed*")
	}
}

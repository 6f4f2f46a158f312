package formats

import (
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestEachFormatIsRefusedUntilTheCLIHasMigratedIt(t *testing.T) {
	t.Parallel()
	for _, release := range releases {
		eachRecording(t, release, func(t *testing.T, r recording) {
			d := r.loadDump(t)
			if r.format() < sqldb.SchemaVersion {
				r.checkRefusals(t, d)
			}

			mustRun(t, d, "migrate", "--apply")
			mustRun(t, d, "migrate") // it fails if anything is due
			r.checkAll(t, d, shop.VirtualHost)
		})
	}
}

func TestEarlyFormatsOpenWholeAfterAProgramHasMigratedItsParts(t *testing.T) {
	for _, release := range []string{release1, release2, release3, release4} {
		eachRecording(t, release, func(t *testing.T, r recording) {
			d := r.loadDump(t)
			migrateByHand(t, d)
			migrateByHand(t, d) // as the next instance does
			r.checkAll(t, d, shop.VirtualHost)
		})
	}
}

func TestPgxMigratesAllFormats(t *testing.T) {
	testkit.FullOnly(t)
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			r := recording{release: release, driver: "postgres"}
			d := r.loadDump(t)
			pool, err := pgxpool.New(t.Context(), d.DSN)
			shop.Must(t, err)
			defer pool.Close()
			d.DB = stdlib.OpenDBFromPool(pool)
			defer d.DB.Close()

			shop.Must(t, pgxinbox.Migrate(t.Context(), pool, pgxinbox.Config{}))
			migrateOthers(t, d.DB)

			s := shop.Open(t, d)
			s.Inbox, err = pgxinbox.Open(t.Context(), pool, pgxinbox.Config{})
			shop.Must(t, err)
			r.checkView(t, s)
		})
	}
}

// checkAll reads all that the release left, and then finishes its work.
func (r recording) checkAll(t *testing.T, d shop.Database, virtualHost string) {
	s := shop.Open(t, d)
	r.checkView(t, s)
	checkPause(t, s)

	s.Connect(virtualHost)
	r.loadQueues(t, s)
	s.Collect() // a collector can start before the service has registered
	if r.release != release1 {
		checkOutboxAndCalls(t, s) // before a service relays the events
	}
	checkQueued(t, s)

	// Format 1 stored no virtual host. Merging a letter of another one would lose it, so outside "/" a copy with a key
	// becomes a second letter, and its consumer skips it.
	var unmerged []string
	if r.release == release1 && virtualHost != "/" {
		unmerged = []string{"twice", "ce-dead"}
	}
	checkDeaths(t, s, unmerged)
	checkRedrives(t, s, unmerged)
}

package blackbox

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// onCompleteDatabases gives the test the tables of every part, because reads are shared only then.
func onCompleteDatabases(t *testing.T, test func(r rig)) {
	t.Parallel()
	onEachDatabase(t, func(r rig) {
		dialect, _ := sqldb.Survey(r.Context(), r.db, "")
		for _, part := range sqldb.Parts {
			if migrations, err := sqldb.FindMigrations(part, dialect, ""); err == nil {
				r.must(migrations.Run(r.Context(), r.db))
			}
		}
		test(r)
	})
}

// shareReads returns after a component has made all shared reads.
func (r rig) shareReads() (end func()) {
	end = sqldb.ShareReads(r.db)
	_, err := r.open("outbox", false)
	r.must(err)

	return end
}

func TestSharedReadsEndWithTheirOpening(t *testing.T) {
	onCompleteDatabases(t, func(r rig) {
		end := r.shareReads()
		r.exec("DROP TABLE sekali_calls")
		end()
		_, err := r.open("calls", false)
		r.wantConfigError(err, "calls.Migrate")
	})
}

func TestAnOpeningSharesNothingWithAnEarlierOne(t *testing.T) {
	onCompleteDatabases(t, func(r rig) {
		defer r.shareReads()()
		r.exec("UPDATE sekali_schema SET version = 99, oldest_reader = 99 WHERE component = 'calls'")

		defer sqldb.ShareReads(r.db)()
		_, err := r.open("calls", false)
		r.wantConfigError(err, "upgrade Sekali")
	})
}

func TestSharedReadsEndWithAMigration(t *testing.T) {
	onCompleteDatabases(t, func(r rig) {
		r.exec("DELETE FROM sekali_outbox_relay", "DELETE FROM sekali_schema WHERE component = 'calls'")
		defer sqldb.ShareReads(r.db)()
		dialect, lags := sqldb.Survey(r.Context(), r.db, "", "outbox")
		if len(lags) != 1 || !lags[0].Emptied {
			r.Fatalf("before the migration: %+v", lags)
		}

		r.must(calls.Migrate(r.Context(), r.db))
		if testkit.Count(r, r.db, "SELECT count(*) FROM sekali_schema WHERE component = 'calls'") != 1 {
			r.Error("the migration has not recorded its version")
		}

		migrations, err := sqldb.FindMigrations("outbox", dialect, "")
		r.must(err)
		r.must(migrations.Run(r.Context(), r.db))
		if _, lags := sqldb.Survey(r.Context(), r.db, "", "outbox"); len(lags) > 0 {
			r.Errorf("after the migration: %+v", lags)
		}
	})
}

func TestSharedReadsHideNoFaultOfATable(t *testing.T) {
	onCompleteDatabases(t, func(r rig) {
		r.requireColumn("sekali_calls")
		defer r.shareReads()()

		if _, err := r.open("calls", false); !strings.Contains(fmt.Sprint(err), "NOT NULL without a default") {
			r.Errorf("got %v", err)
		}
	})
}

package service_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// Otherwise the service would run on an unmarked database, whose copies start in any environment.
func TestAServiceStartsOnlyAfterItsEnvironmentIsCommitted(t *testing.T) {
	t.Parallel()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	db := sqliteinbox.Database(pool.DB, sqliteinbox.Config{AllowLossOnPowerFailure: true})
	open(t, db, service.InProcess, service.Config{Name: "shop"})

	lost := pool.LoseCommit("SET environment", false)
	if _, err := openIn(t, db, "shop", "production"); err != nil { // a supervisor restarts it
		_, err = openIn(t, db, "shop", "production")
		testkit.Must(t, err)
	}
	if !lost() {
		t.Fatal("no COMMIT was lost")
	}

	_, err := openIn(t, db, "shop", "staging")
	mentions(t, err, `belongs to the environment "production"`)
}

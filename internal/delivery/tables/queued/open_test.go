package queued_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func TestAnotherComponentRefusesOlderTablesBesideItsOwn(t *testing.T) {
	testinbox.Each(t, func(t *testing.T, database string) {
		pool, _ := testinbox.New(t, database)
		other, err := sqldb.Open(t.Context(), pool, "sekali_actions")
		testkit.Must(t, err)
		if exists, err := queued.Beside(t.Context(), other); exists || err != nil {
			t.Fatalf("without the tables: %t, %v", exists, err)
		}

		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		testkit.Exec(t, pool, "ALTER TABLE sekali_offsets DROP COLUMN settled")
		_, err = queued.Beside(t.Context(), other)
		testkit.Says(t, fmt.Sprint(err), "sqlqueue.Migrate", "sekali migrate --apply", "sekali_offsets.settled")

		testkit.Must(t, queued.Tables.Migrate(t.Context(), pool))
		if exists, err := queued.Beside(t.Context(), other); !exists || err != nil {
			t.Errorf("after the migration: %t, %v", exists, err)
		}
	})
}

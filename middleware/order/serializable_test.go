package order_test

import (
	"database/sql"
	"database/sql/driver"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

func newSerializableShop(t *testing.T, driverName string) (shop, *faultdb.Pool) {
	pool := faultdb.Open(t, driverName, testinbox.NewSource(t, driverName))
	testkit.Must(t, testinbox.Migrate(t, driverName, pool.DB))
	testkit.Must(t, order.Migrate(t.Context(), pool.DB))
	testkit.Exec(t, pool.DB, createTrails)

	database := pginbox.Database(pool.DB, pginbox.Config{Isolation: sql.LevelSerializable})
	if driverName == "mysql" {
		database = mysqlinbox.Database(pool.DB, mysqlinbox.Config{Isolation: sql.LevelSerializable})
	}
	box, err := database.Open(t.Context(), inbox.Config{Service: "test", Logger: quiet})
	testkit.Must(t, err)
	store, err := order.Open(t.Context(), pool.DB)
	testkit.Must(t, err)

	return shop{db: pool.DB, box: box, store: store}, pool
}

// At SERIALIZABLE, a consumer reads the position before its transaction, so the database cannot see that it is stale.
func TestAStaleReadMovesNoPositionBack(t *testing.T) {
	t.Parallel()
	for _, driverName := range []string{"postgres", "mysql"} {
		t.Run(driverName, func(t *testing.T) {
			t.Parallel()
			s, pool := newSerializableShop(t, driverName)
			slow := s.consumer(t, "stock", order.Config{}, "g")
			fast := s.consumer(t, "stock", order.Config{})
			slow.deliver(event("g", 1))

			var overtaken atomic.Bool
			pool.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
				err := tx.Commit()
				readPosition := strings.Contains(statements, "(SELECT done FROM")
				if readPosition && !overtaken.Swap(true) {
					fast.deliver(event("g", 2), event("g", 3))
				}
				return err
			}})
			slow.deliver(event("g", 2, "event_id", "another"))

			if got := testkit.Count(t, s.db, "SELECT done FROM sekali_order_groups WHERE group_key = 'g'"); got != 3 {
				t.Fatalf("the position is %d, want 3; the other instance ran: %t", got, overtaken.Load())
			}
			says(t, slow.reason(), "used or skipped already")
			slow.deliver(event("g", 4))
			slow.await("g", 1234, 0)
		})
	}
}

package sekalitest_test

import (
	"database/sql"
	"os"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq" // the driver that your service uses

	"github.com/sekali-mq/sekali/internal/testing/testkit" // not on the page
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// The test in the package comment.
func TestStockTakesEffectOnce(t *testing.T) {
	t.Setenv("TEST_DATABASE_URL", testkit.Postgres(t)) // not on the page
	shop := sekalitest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Migrate, pginbox.Open, `
		CREATE TABLE stock (item TEXT PRIMARY KEY, n INT NOT NULL);
		INSERT INTO stock VALUES ('apple', 10)`)
	msg := message.NewMessage("order-1", []byte("apple"))
	sekalitest.Once(t, shop, msg, func(*sql.DB) message.NoPublishHandlerFunc {
		return reserve // your handler
	})
}

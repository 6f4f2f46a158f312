package mysqlinbox_test

import (
	"context"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// The pool has all other settings of a claim already, so that only the limit needs a statement.
func TestClaimsAndRegistrationsLimitTheSilenceOfTheirClient(t *testing.T) {
	t.Parallel()
	const hours = 28800
	v := variant{own: true, dsn: func(c *mysql.Config) { set(c, "wait_timeout", "28800") }}
	box, db, dsn := stock(t, v, mysqlinbox.Config{})
	admin := testkit.Pool(t, "mysql", changed(t, dsn, func(c *mysql.Config) { set(c, "autocommit", "1") }))
	exec(t, admin, "CREATE TABLE limits (seconds INT)",
		"CREATE TRIGGER note AFTER INSERT ON sekali_consumers FOR EACH ROW INSERT INTO limits VALUES (@@SESSION.wait_timeout)")

	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "other", Service: "shop"}))
	_, err := box.Do(t.Context(), claim("a"), func(ctx context.Context) error {
		return raw(ctx, "INSERT INTO limits VALUES (@@SESSION.wait_timeout)")
	})
	testkit.Must(t, err)

	if n := count(t, admin, "SELECT count(*) FROM limits WHERE seconds <= 62"); n != 2 {
		t.Errorf("%d of 2 transactions have a limit", n)
	}
	if after := count(t, db, "SELECT @@wait_timeout"); after != hours {
		t.Errorf("the session is left with a wait_timeout of %d", after)
	}
}

package inbox_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// openFaulty returns an inbox with the consumer "stock", whose database fails where the test says.
func openFaulty(t *testing.T) (*faultdb.Pool, *inbox.Inbox) {
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, testinbox.Migrate(t, "sqlite", pool.DB))
	box, err := testinbox.Inbox(t, "sqlite", pool.DB, inbox.Config{Service: "test", Logger: new(testkit.Log).Logger()})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

	return pool, box
}

func TestAPurgeKeepsClaimsWhileHeldMessagesCannotBeRead(t *testing.T) {
	pool, box := openFaulty(t)
	claim := inbox.Claim{Consumer: "stock", Key: "k"}
	_, err := box.Do(t.Context(), claim, noEffect)
	testkit.Must(t, err)
	testkit.Exec(t, pool.DB, "UPDATE processed_messages SET processed_at = 1",
		"CREATE TABLE sekali_order_held AS SELECT 'stock' AS consumer, 'g' AS group_key, 'k' AS message_key")

	pool.Fail("FROM sekali_order_held", faultdb.ErrLost)
	if _, err := box.Purge(t.Context(), "stock", inbox.PurgeOptions{Keep: time.Hour}); !errors.Is(err, faultdb.ErrLost) {
		t.Errorf("the purge returned %v, want the lost connection", err)
	}

	if out, err := box.Do(t.Context(), claim, noEffect); out != inbox.Duplicate {
		t.Errorf("the held copy is %s (%v), want a duplicate", out, err)
	}
}

func TestAPurgeThatMayNotReadHeldMessagesRefusesOnlyAnOrderedConsumer(t *testing.T) {
	for rule, wantDeleted := range map[string]int64{"": 1, "json:/order": 0} {
		pool, box := openFaulty(t)
		testkit.Must(t, private.Of(box).RegisterOrder(t.Context(), "stock", rule))
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}, noEffect)
		testkit.Must(t, err)
		testkit.Exec(t, pool.DB, "UPDATE processed_messages SET processed_at = 1",
			"CREATE TABLE sekali_order_held AS SELECT 'stock' AS consumer, 'g' AS group_key, 'k' AS message_key")

		pool.Fail("FROM sekali_order_held", driver.ConfigErrorf("read", "permission denied"))
		purged, err := box.Purge(t.Context(), "stock", inbox.PurgeOptions{Keep: time.Hour})
		if purged.Deleted != wantDeleted || (err != nil) != (wantDeleted == 0) {
			t.Errorf("with the rule %q, it deleted %d claims and returned %v, want %d", rule, purged.Deleted, err, wantDeleted)
		}
	}
}

func TestASplitClaimIsNoDuplicateHoweverOftenItsMarkFails(t *testing.T) {
	pool, box := openFaulty(t)
	claim := inbox.Claim{Consumer: "stock", Key: "k"}

	pool.Fail("fingerprint = ", faultdb.ErrLost)
	_, err := box.Do(t.Context(), claim, func(ctx context.Context) error {
		tx, err := inbox.SQLTx(ctx)
		if err != nil {
			return err
		}
		return tx.Commit()
	})
	if err == nil {
		t.Fatal("a run that ended its own transaction has succeeded")
	}

	for n := range 3 {
		if out, err := box.Do(t.Context(), claim, noEffect); out != inbox.Failed {
			t.Fatalf("copy %d is %s (%v), want a failure", n, out, err)
		}
	}

	pool.Set(faultdb.Faults{})
	if out, err := box.Do(t.Context(), claim, noEffect); !errors.Is(err, inbox.ErrSplit) {
		t.Errorf("after the outage, a copy is %s (%v), want a split claim", out, err)
	}
}

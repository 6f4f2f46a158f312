package inbox_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Open refuses a table with a trigger, but a migration can add one while the service runs.
func TestAClaimThatATriggerDropsIsNoDuplicate(t *testing.T) {
	db, box := openPool(t, sqliteDSN(t), inbox.Config{})
	claim := inbox.Claim{Consumer: "stock", Key: "k"}
	testkit.Exec(t, db, "CREATE TRIGGER drops BEFORE INSERT ON processed_messages BEGIN SELECT RAISE(IGNORE); END")

	out, err := box.Do(t.Context(), claim, func(context.Context) error {
		t.Error("the handler ran without a claim")
		return nil
	})
	if out != inbox.Failed || inbox.ClassOf(err) != driver.Config {
		t.Fatalf("the message is %s (%v), want a configuration error", out, err)
	}
	testkit.Says(t, err.Error(), "look for a trigger")

	done, err := box.DoBatch(t.Context(), "stock", []inbox.Claim{claim}, func(context.Context, []int) error {
		t.Error("the batch handler ran without a claim")
		return nil
	})
	if done[0] {
		t.Errorf("a batch reports the message as done (%v)", err)
	}

	testkit.Exec(t, db, "DROP TRIGGER drops")
	if out, err := box.Do(t.Context(), claim, noEffect); out != inbox.Processed {
		t.Errorf("after the repair, the message is %s (%v)", out, err)
	}
}

func noEffect(context.Context) error { return nil }

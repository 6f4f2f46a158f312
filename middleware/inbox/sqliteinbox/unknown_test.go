package sqliteinbox_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestAnUnknownCommitFailsAndTheNextRunFindsOut(t *testing.T) {
	t.Parallel()
	db := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, testinbox.Migrate(t, "sqlite", db.DB))
	box, err := testinbox.Inbox(t, "sqlite", db.DB, inbox.Config{Service: "test"})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))
	testkit.Exec(t, db.DB, "CREATE TABLE effects (n INT)")

	const effect = "INSERT INTO effects VALUES (1)"
	write := func(ctx context.Context) error {
		tx, err := inbox.Tx(ctx)
		if err == nil {
			_, err = tx.ExecContext(ctx, effect)
		}
		return err
	}
	for committed, want := range map[bool]inbox.Outcome{false: inbox.Processed, true: inbox.Duplicate} {
		claim := inbox.Claim{Consumer: "stock", Key: want.String()}
		db.LoseCommit(effect, committed)
		if out, err := box.Do(t.Context(), claim, write); out != inbox.Failed || inbox.ClassOf(err) != driver.Unknown {
			t.Errorf("committed %t: %s, %v; want an unknown outcome", committed, out, err)
		}
		if out, err := box.Do(t.Context(), claim, write); out != want {
			t.Errorf("committed %t: the next run is %s, want %s: %v", committed, out, want, err)
		}
	}

	db.LoseCommit(effect, true)
	if err := box.InTx(t.Context(), write); !errors.Is(err, driver.ErrUnknownCommit) {
		t.Errorf("InTx: %v, want an unknown outcome", err)
	}
	if n := testkit.Count(t, db.DB, "SELECT count(*) FROM effects"); n != 3 {
		t.Errorf("%d effects, want 3", n)
	}
}

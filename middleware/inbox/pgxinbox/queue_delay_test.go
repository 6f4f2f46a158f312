package pgxinbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestHandlerCannotMistakeTheFailureOfAQueuedWrite(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.exec("CREATE FUNCTION deadlock() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RAISE deadlock_detected; END $$")

	for _, verdict := range []error{inbox.Permanent(errors.New("unknown customer")), inbox.Skip} {
		handle := func(ctx context.Context) error {
			tx, _ := pgxinbox.Tx(ctx)
			if err := pgxinbox.Queue(ctx, "INSERT INTO effects VALUES (deadlock(), 1)"); err != nil {
				return err
			}
			if tx.QueryRow(ctx, "SELECT 1").Scan(new(int)) != nil {
				return verdict
			}
			return nil
		}

		_, claimed := b.do("k", func(ctx context.Context, _ pgx.Tx) error { return handle(ctx) })
		for name, err := range map[string]error{"Do": claimed, "InTx": b.box.InTx(t.Context(), handle)} {
			named := strings.Contains(fmt.Sprint(err), "queued write")
			if inbox.ClassOf(err) != driver.Transient || !named || errors.Is(err, verdict) {
				t.Errorf("%s, %v: class %v: %v", name, verdict, inbox.ClassOf(err), err)
			}
		}
	}
}

// The server ends a batch that sends nothing for LockWait.
func TestBatchThatOnlyQueuesIsNotIdle(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{LockWait: 4 * time.Second})
	b.exec("CREATE SEQUENCE sent")

	writes := 0
	_, err := b.box.DoBatch(t.Context(), "c", []inbox.Claim{{Key: "k"}}, func(ctx context.Context, _ []int) error {
		for arrived := false; !arrived; writes++ {
			err := errors.Join(
				pgxinbox.Queue(ctx, "INSERT INTO effects VALUES ('a', nextval('sent'))"),
				b.pool.QueryRow(ctx, "SELECT is_called FROM sent, pg_sleep(0.05)").Scan(&arrived))
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	b.effects("a", writes)
}

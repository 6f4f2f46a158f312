//go:build long

package pginbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// TestInboxWithOtherIsolation runs the suite at the higher isolation levels.
func TestInboxWithOtherIsolation(t *testing.T) {
	t.Parallel()
	for _, name := range drivers {
		for _, level := range []sql.IsolationLevel{sql.LevelRepeatableRead, sql.LevelSerializable} {
			t.Run(name+"/"+level.String(), func(t *testing.T) { conforms(t, name, pginbox.Config{Isolation: level}) })
		}
	}
}

// If the handler of a batch ends the transaction, all claims are marked, also on a slow server. A later copy of
// a message without the mark would count as processed.
func TestAllClaimsOfABatchAreMarkedAsSplit(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	box, db := boxOn(t, "postgres", url, pginbox.Config{}), open(t, "postgres", url)
	exec(t, db, `CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.15); RETURN NEW; END'`,
		`CREATE TRIGGER slow BEFORE UPDATE ON processed_messages FOR EACH ROW EXECUTE FUNCTION slow()`)
	var cs []inbox.Claim
	for i := range 250 {
		cs = append(cs, claim(fmt.Sprint(i)))
	}
	if _, err := box.DoBatch(t.Context(), "c", cs, func(ctx context.Context, _ []int) error {
		tx, err := inbox.SQLTx(ctx)
		return errors.Join(err, tx.Commit())
	}); !errors.Is(err, inbox.ErrSplit) {
		t.Fatal(err)
	}
	var missing int
	if err := db.QueryRowContext(t.Context(), `SELECT count(*) FROM processed_messages WHERE fingerprint IS NULL`).Scan(&missing); err != nil || missing > 0 {
		t.Errorf("%d claims are not marked, %v", missing, err)
	}
}

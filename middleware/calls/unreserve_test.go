package calls_test

import (
	"context"
	"database/sql/driver"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// With KeepSent, the reservations of two copies differ only in their times. If one copy withdraws the other's, the
// other's request is forgotten, and the next attempt repeats it with a new key.
func TestAnUnknownCommitWithdrawsOnlyItsOwnReservation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		driver   string
		set      string // makes the row that the copy finds after its COMMIT
		reserved int
	}{
		"its own":                           {"sqlite", "ahead = ahead", 0},
		"its own on PostgreSQL":             {"postgres", "ahead = ahead", 0},
		"its own on MariaDB":                {"mysql", "ahead = ahead", 0},
		"of a later copy":                   {"sqlite", "first_at = first_at + 1", 1},
		"of a copy in the same millisecond": {"sqlite", "ahead = ahead + 1", 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, pool := newFaultyRig(t, test.driver)
			box := r.process(calls.Config{Timeout: time.Hour})
			pool.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
				if err := tx.Commit(); err != nil || !strings.Contains(statements, "INSERT INTO sekali_calls") {
					return err
				}
				testkit.Exec(t, r.db, "UPDATE sekali_calls SET "+test.set)
				return faultdb.ErrLost
			}})

			_, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(context.Context) error { return nil })
			reserved := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_calls WHERE first_at IS NOT NULL")
			if err == nil || reserved != test.reserved {
				t.Errorf("%d reservations are left, want %d: %v", reserved, test.reserved, err)
			}
		})
	}
}

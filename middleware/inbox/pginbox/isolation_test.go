package pginbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// From its second message on, a consumer takes the shortcut, which has a BEGIN of its own.
func TestEachHandlerRunsAtTheConfiguredIsolationLevel(t *testing.T) {
	t.Parallel()
	url := testinbox.NewMigratedSource(t, "postgres", "inbox")

	for _, driver := range drivers {
		for _, level := range []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable} {
			box := boxOn(t, driver, url, pginbox.Config{Isolation: level})
			joined, err := box.DB(inbox.DBConfig{Strict: true})
			testkit.Must(t, err)
			t.Cleanup(func() { testkit.Must(t, joined.Close()) })

			for n := range 3 {
				var got string
				_, err := box.Do(t.Context(), claim(fmt.Sprint(driver, level, n)), func(ctx context.Context) error {
					return joined.QueryRowContext(ctx, "SELECT current_setting('transaction_isolation')").Scan(&got)
				})
				testkit.Must(t, err)

				if !strings.EqualFold(got, level.String()) {
					t.Errorf("on %s, message %d runs at %q, want %s", driver, n, got, level)
				}
			}
		}
	}
}

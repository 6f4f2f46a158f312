package databases

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestAHandlersOwnErrorIsAnOutageOnlyIfItsConnectionIsLost(t *testing.T) {
	t.Parallel()
	const endBackend = "SELECT pg_terminate_backend(pg_backend_pid())"

	for database, endConnection := range map[string]string{"lib/pq": endBackend, "pgx": endBackend, "mariadb": "KILL CONNECTION_ID()"} {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			_, box := testinbox.New(t, database)
			testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

			for statement, want := range map[string]driver.Class{
				"SELECT 1": driver.Plain, "SELECT no_such_column": driver.Plain, endConnection: driver.Down,
			} {
				_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "1"}, func(ctx context.Context) error {
					executeAndIgnore(ctx, statement)
					return errors.New("the order was not saved")
				})
				if got := inbox.ClassOf(err); got != want {
					t.Errorf("after %s, the class is %s, want %s: %v", statement, got, want, err)
				}
			}
		})
	}
}

func executeAndIgnore(ctx context.Context, statement string) {
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		_, _ = tx.Exec(ctx, statement)
	} else if tx, err := inbox.Tx(ctx); err == nil {
		_, _ = tx.ExecContext(ctx, statement)
	}
}

package service_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// The refusal was about to be undone. If it gave the run its class, an outage would make a dead letter.
func TestAnOutageInTheRollbackOfARefusalIsAnOutage(t *testing.T) {
	t.Parallel()
	postgres := sessionSQL{
		own: "SELECT pg_backend_pid()", kill: "SELECT pg_terminate_backend(%d)",
		listed: "pg_stat_activity WHERE pid = %d", refused: "SELECT 1/0",
	}
	mariadb := sessionSQL{
		own: "SELECT CONNECTION_ID()", kill: "KILL %d",
		listed: "information_schema.processlist WHERE id = %d", refused: "SIGNAL SQLSTATE '22003' SET MYSQL_ERRNO = 1264",
	}

	for store, statements := range map[string]sessionSQL{"lib/pq": postgres, "pgx": postgres, "mariadb": mariadb} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			err := loseSessionAfterRefusal(t, store, statements)
			if class := inbox.ClassOf(err); class != driver.Down {
				t.Errorf("class %v, want %v: %v", class, driver.Down, err)
			}
		})
	}
}

// sessionSQL is how one server names, ends and lists a session, and a statement whose data it refuses.
type sessionSQL struct{ own, kill, listed, refused string }

// loseSessionAfterRefusal returns the error of a run whose session ends between a refusal and the rollback to its savepoint.
func loseSessionAfterRefusal(t *testing.T, store string, s sessionSQL) error {
	t.Helper()
	db, box := testinbox.New(t, store)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

	_, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}, func(ctx context.Context) error {
		session := numberInTx(ctx, t, s.own)
		return inbox.Savepoint(ctx, func(ctx context.Context) error {
			refusal := sqlFault{statement: s.refused}.exec(ctx)
			testkit.Exec(t, db, fmt.Sprintf(s.kill, session))
			testkit.Until(t, "the session has ended", func() bool { return count(t, db, fmt.Sprintf(s.listed, session)) == 0 })
			return refusal
		})
	})
	return err
}

// numberInTx runs a query in the transaction of a handler.
func numberInTx(ctx context.Context, t *testing.T, query string) (n int64) {
	t.Helper()
	if native, err := pgxinbox.Tx(ctx); err == nil {
		testkit.Must(t, native.QueryRow(ctx, query).Scan(&n))
		return n
	}

	tx, err := inbox.Tx(ctx)
	testkit.Must(t, err)
	testkit.Must(t, tx.QueryRowContext(ctx, query).Scan(&n))
	return n
}

package failover_test

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/failover"
	"github.com/sekali-mq/sekali/internal/testservices"
	"github.com/sekali-mq/sekali/middleware/inbox"
	store "github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestARenameMayTakeDays(t *testing.T) {
	dsn := testservices.NewPostgresDatabase(t)
	must(t, database(t, "postgres", dsn).Migrate(t.Context()))
	s := newService(t, "postgres", dsn, time.Minute)

	var limit time.Duration
	ctx := store.WithRename(t.Context(), func(ctx context.Context, _ *sql.Tx) error {
		limit = failover.Limit(ctx)
		return nil
	})
	_, err := s.box.Rename(ctx, s.name, "billing", inbox.Note{Who: "ann", Why: "a new team", Stopped: true})
	must(t, err)
	if limit < 48*time.Hour {
		t.Errorf("it is rolled back after %s", limit)
	}
}

// tracing wraps connections as tracing libraries do.
type tracing struct {
	inner driver.Driver
	dsn   string
}

type tracedConn struct{ driver.Conn }

func (c tracing) Driver() driver.Driver { return c.inner }

func (c tracing) Connect(context.Context) (driver.Conn, error) {
	conn, err := c.inner.Open(c.dsn)
	return &tracedConn{tracedConn{conn}}, err
}

func TestAWrappedDriverLeavesASilentServer(t *testing.T) {
	dsn := testservices.NewPostgresDatabase(t)
	for _, name := range []string{"postgres", "pgx"} {
		db := sql.OpenDB(tracing{database(t, name, dsn).Pool.Driver(), dsn})
		t.Cleanup(func() { db.Close() })
		conn, err := failover.Connect(t.Context(), db)
		must(t, err)

		err = conn.Within(50*time.Millisecond, func() error {
			_, err := conn.ExecContext(t.Context(), "SELECT pg_sleep(20)")
			return err
		})
		if conn.Release(err); !errors.Is(err, failover.ErrSilent) {
			t.Errorf("%s: got %v, want ErrSilent", name, err)
		}

		_, err = db.ExecContext(t.Context(), "SELECT 1")
		must(t, err)
	}
}

package blackbox

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	store "github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

func TestARenameMayTakeDays(t *testing.T) {
	pool := testkit.Record(t, "postgres", testkit.NewPostgresDatabase(t))
	testkit.Must(t, pginbox.Migrate(t.Context(), pool.DB, pginbox.Config{}))
	box, err := pginbox.Open(t.Context(), pool.DB, pginbox.Config{Config: inbox.Config{
		Service: "shop", LockWait: time.Second, Deadline: time.Minute, Logger: slog.New(slog.DiscardHandler),
	}})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

	var limit time.Duration
	ctx := store.WithRename(t.Context(), func(context.Context, *sql.Tx) error {
		all := pool.Timeouts()
		limit = all[len(all)-1]
		return nil
	})
	_, err = box.Rename(ctx, "stock", "billing", inbox.Note{Who: "ann", Why: "a new team", Stopped: true})
	testkit.Must(t, err)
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
	dsn := testkit.NewPostgresDatabase(t)
	for _, name := range []string{"postgres", "pgx"} {
		db := sql.OpenDB(tracing{database(t, name, dsn).Pool.Driver(), dsn})
		t.Cleanup(func() { db.Close() })
		conn, err := sqldb.Postgres.Connect(t.Context(), db)
		testkit.Must(t, err)

		err = conn.Within(50*time.Millisecond, func() error {
			_, err := conn.ExecContext(t.Context(), "SELECT pg_sleep(20)")
			return err
		})
		if conn.Release(err); !errors.Is(err, sqldb.ErrUnresponsive) {
			t.Errorf("%s: got %v, want ErrUnresponsive", name, err)
		}

		_, err = db.ExecContext(t.Context(), "SELECT 1")
		testkit.Must(t, err)
	}
}

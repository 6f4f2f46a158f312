package databases

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib" // driver "pgx"
	_ "github.com/lib/pq"              // driver "postgres"
	uptrace "github.com/uptrace/opentelemetry-go-extra/otelsql"
	nhat "go.nhat.io/otelsql"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var wrappers = map[string]func(driverName, dsn string) (*sql.DB, error){
	"uptrace": func(driverName, dsn string) (*sql.DB, error) { return uptrace.Open(driverName, dsn) },
	"nhat": func(driverName, dsn string) (*sql.DB, error) {
		traced, err := nhat.RegisterWithSource(driverName, dsn)
		if err != nil {
			return nil, err
		}
		return sql.Open(traced, dsn)
	},
}

func behindEachWrapper(t *testing.T, test func(t *testing.T, db *sql.DB, box *inbox.Inbox)) {
	t.Parallel()
	dsn := testkit.NewPostgresDatabase(t)
	for wrapper, wrap := range wrappers {
		for _, driverName := range []string{"postgres", "pgx", "pg"} {
			t.Run(wrapper+"/"+driverName, func(t *testing.T) {
				db, err := wrap(driverName, dsn)
				testkit.Must(t, err)

				var log bytes.Buffer
				box := openStock(t, db, slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})))
				if log.Len() > 0 {
					t.Errorf("Open warned: %s", &log)
				}
				test(t, db, box)
			})
		}
	}
}

func TestNothingCommitsOnAFencedPrimaryBehindAWrapper(t *testing.T) {
	testkit.FullOnly(t)
	behindEachWrapper(t, func(t *testing.T, db *sql.DB, box *inbox.Inbox) {
		db.SetMaxOpenConns(1)
		_, err := db.Exec("SET default_transaction_read_only = on")
		testkit.Must(t, err)

		err = box.InTx(t.Context(), func(ctx context.Context) error { return execInClaim(ctx, "INSERT INTO orders VALUES (1)") })
		if private.Of(box).Class(err) != driver.Down {
			t.Errorf("InTx returned %v, and left %d orders", err, count(t, db, "orders"))
		}
	})
}

func TestAWaitEndsBehindAWrapper(t *testing.T) {
	testkit.FullOnly(t)
	behindEachWrapper(t, func(t *testing.T, db *sql.DB, _ *inbox.Inbox) {
		conn, err := sqldb.Postgres.Connect(t.Context(), db)
		testkit.Must(t, err)

		err = conn.Within(20*time.Millisecond, func() error {
			_, err := conn.ExecContext(t.Context(), "SELECT pg_sleep(60)")
			return err
		})
		if conn.Release(err); !errors.Is(err, sqldb.ErrUnresponsive) {
			t.Errorf("got %v, want ErrUnresponsive", err)
		}
	})
}

package blackbox

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// hiding wraps a driver in closures, so that nothing leads to its socket. refuse may fail a statement.
type hiding struct {
	inner  driver.Driver
	dsn    string
	refuse func(query string) error
}

type contextConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ExecerContext
	driver.QueryerContext
}

func (h hiding) Driver() driver.Driver { return h.inner }

func (h hiding) Connect(context.Context) (driver.Conn, error) {
	conn, err := h.inner.Open(h.dsn)
	return hiddenConn{func() contextConn { return conn.(contextConn) }, h.refuse}, err
}

type hiddenConn struct {
	open   func() contextConn
	refuse func(query string) error
}

func (c hiddenConn) Close() error                              { return c.open().Close() }
func (c hiddenConn) Begin() (driver.Tx, error)                 { return nil, errors.ErrUnsupported }
func (c hiddenConn) Prepare(query string) (driver.Stmt, error) { return c.open().Prepare(query) }

func (c hiddenConn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	return c.open().BeginTx(ctx, o)
}

func (c hiddenConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	if err := c.refuse(query); err != nil {
		return nil, err
	}
	return c.open().ExecContext(ctx, query, args)
}

func (c hiddenConn) QueryContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if err := c.refuse(query); err != nil {
		return nil, err
	}
	return c.open().QueryContext(ctx, query, args)
}

func hide(t *testing.T, driverName, dsn string, refuse func(query string) error) *sql.DB {
	db := sql.OpenDB(hiding{testinbox.Open(t, driverName, dsn).Driver(), dsn, refuse})
	t.Cleanup(func() { db.Close() })
	db.SetMaxIdleConns(8)
	return db
}

func TestBehindAWrapperThatHidesTheSocketOpenWarnsAndTransactionsEnd(t *testing.T) {
	t.Parallel()
	db := hide(t, "pgx", testkit.NewPostgresDatabase(t), func(string) error { return nil })
	testkit.Must(t, errors.Join(pginbox.Migrate(t.Context(), db, pginbox.Config{}), outbox.Migrate(t.Context(), db)))

	var log bytes.Buffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	_, inboxErr := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop", Logger: logger}})
	_, outboxErr := outbox.Open(t.Context(), db, outbox.Config{Logger: logger})
	testkit.Must(t, errors.Join(inboxErr, outboxErr))
	if n := strings.Count(log.String(), "hides its socket"); n != 2 {
		t.Errorf("%d warnings, want one of the inbox and one of the outbox: %s", n, &log)
	}

	tables, err := sqldb.Open(t.Context(), db, "sekali_outbox")
	testkit.Must(t, err)
	tables = tables.WithTimeout(50 * time.Millisecond)
	const slow = "SELECT pg_sleep(3)"
	_, autocommitErr := tables.Autocommit(t.Context(), slow)
	for name, err := range map[string]error{
		"Read":       tables.Read(t.Context(), func(q *sqldb.Tx) { q.Exec(slow) }),
		"Poll":       tables.Poll(t.Context(), func(q *sqldb.Tx) { q.Exec(slow) }),
		"Autocommit": autocommitErr,
	} {
		if !errors.Is(err, sqldb.ErrUnresponsive) {
			t.Errorf("%s: got %v, want ErrUnresponsive", name, err)
		}
	}
}

// The errors are those of Percona XtraDB Cluster in strict mode, and of MariaDB with Galera.
func TestMigrateWorksOnAClusterThatForbidsNamedLocks(t *testing.T) {
	t.Parallel()
	for _, refusal := range []*mysql.MySQLError{
		{Number: 1105, Message: "Percona-XtraDB-Cluster prohibits use of GET_LOCK with pxc_strict_mode = ENFORCING"},
		{Number: 1235, Message: "This version of MariaDB doesn't yet support 'GET_LOCK in cluster (WSREP_ON=ON)'"},
	} {
		db := hide(t, "mysql", testkit.NewMariaDBDatabase(t), func(query string) error {
			if strings.Contains(query, "_LOCK(") {
				return refusal
			}
			return nil
		})

		var instances sync.WaitGroup
		for range 3 {
			instances.Go(func() {
				if err := outbox.Migrate(t.Context(), db); err != nil {
					t.Error(err)
				}
			})
		}
		instances.Wait()

		_, err := outbox.Open(t.Context(), db, outbox.Config{Logger: slog.New(slog.DiscardHandler)})
		testkit.Must(t, err)
	}
}

func TestAHandlerIsRaisedOnAClusterThatForbidsNamedLocks(t *testing.T) {
	t.Parallel()
	dsn := testkit.NewMariaDBDatabase(t)
	db := hide(t, "mysql", dsn, func(query string) error {
		if strings.Contains(query, "_LOCK(") || strings.Contains(query, "RELEASE_ALL_LOCKS") {
			return &mysql.MySQLError{Number: 1105, Message: "Percona-XtraDB-Cluster prohibits use of GET_LOCK"}
		}
		return nil
	})
	testkit.Exec(t, db, "CREATE TABLE seats (n int)", "CREATE TABLE prices (n int)")

	var log testkit.Log
	config := mysqlinbox.Config{Config: inbox.Config{Service: "shop", Logger: log.Logger()}, AllowLossOnCrash: true}
	testkit.Must(t, mysqlinbox.Migrate(t.Context(), db, config))
	box, err := mysqlinbox.Open(t.Context(), db, config)
	testkit.Must(t, err)

	const book = "INSERT INTO seats VALUES (1)"
	for consumer, statements := range map[string][]string{"turn": {"SELECT 1 FROM seats", book}, "flags": {book, "SELECT 1 FROM prices"}} {
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer}))
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx)
			for i := 0; i < len(statements) && err == nil; i++ {
				_, err = tx.ExecContext(ctx, statements[i])
			}
			return err
		})
		testkit.Must(t, err)
	}

	raised := strings.Count(log.String(), "now runs at Serializable")
	if seats := testkit.Count(t, db, "SELECT count(*) FROM seats"); seats != 2 || raised != 2 {
		t.Errorf("%d seats and %d raised consumers, want 2 of each:\n%s", seats, raised, &log)
	}
}

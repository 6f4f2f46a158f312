package transactions

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// The drivers besides mariaDB. The first two are names of database/sql.
const (
	pq     = "postgres"
	stdlib = "pgx"
	native = "native"
)

// database has Sekali's tables, and the table stock with one row.
type database struct {
	driver, dsn string
	admin       *sql.DB
	isMySQL     bool // the driver mariaDB leads to MySQL
}

// eachDriver runs a test on a new database for each driver.
func eachDriver(t *testing.T, test func(t *testing.T, d database), drivers ...string) {
	t.Parallel()
	for _, driver := range testkit.Sample(t, drivers...) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			test(t, databaseFor(t, driver))
		})
	}
}

// eachDriverWithoutHeartbeats is eachDriver on the fake clock of synctest, for tests that count round trips. That clock
// stands still while a goroutine waits for the network, so the inbox does no periodic work.
func eachDriverWithoutHeartbeats(t *testing.T, test func(t *testing.T, d database), drivers ...string) {
	t.Parallel()
	for _, driver := range testkit.Sample(t, drivers...) {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { test(t, databaseFor(t, driver)) })
		})
	}
}

// databaseFor returns a new database on the driver's shared server.
func databaseFor(t *testing.T, driver string) database {
	if driver != mariaDB {
		return newDatabase(t, driver, testkit.NewPostgresDatabase(t))
	}
	return newDatabase(t, driver, testkit.NewMariaDBDatabase(t))
}

func newDatabase(t *testing.T, driver, dsn string) database {
	d := database{driver: driver, dsn: dsn}
	if driver == mariaDB {
		d.admin = testkit.Pool(t, mariaDB, dsn)
		d.isMySQL = testkit.Count(t, d.admin, "SELECT version() LIKE '%MariaDB%'") == 0
		testkit.Must(t, mysqlinbox.Migrate(t.Context(), d.admin, mysqlinbox.Config{}))
	} else {
		d.admin = testkit.Pool(t, pq, dsn)
		testkit.Must(t, pginbox.Migrate(t.Context(), d.admin, pginbox.Config{}))
	}
	testkit.Exec(t, d.admin, "CREATE TABLE stock (id int PRIMARY KEY, n int)", "INSERT INTO stock VALUES (1, 0)")
	return d
}

// needCache skips a test of prepared statements on MySQL.
func (d database) needCache(t *testing.T) {
	if d.isMySQL {
		t.Skip("no statements are cached on MySQL")
	}
}

// proxied returns the database behind a proxy.
func (d database) proxied(t *testing.T) (database, *faultproxy.Proxy) {
	var proxy *faultproxy.Proxy
	if d.driver == mariaDB {
		c := must(mysql.ParseDSN(d.dsn))
		proxy = faultproxy.New(t, c.Addr)
		c.Addr = proxy.Addr()
		d.dsn = c.FormatDSN()
	} else {
		u := must(url.Parse(d.dsn))
		proxy = faultproxy.New(t, u.Host)
		u.Host = proxy.Addr()
		d.dsn = u.String()
	}
	return d, proxy
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A sender runs a statement, whose one argument is $1, and returns its rows as text.
type sender func(ctx context.Context, statement string, arg any) (string, error)

func (d database) sendSQL(db *sql.DB) sender {
	return func(ctx context.Context, statement string, arg any) (string, error) {
		if d.driver == mariaDB {
			statement = strings.ReplaceAll(statement, "$1", "?")
		}
		rows, err := db.QueryContext(ctx, statement, arg)
		if err != nil {
			return "", err
		}
		defer rows.Close()

		var all []string
		for rows.Next() {
			values := make([]any, len(must(rows.Columns())))
			for i := range values {
				values[i] = new(sql.NullString)
			}
			if err := rows.Scan(values...); err != nil {
				return "", err
			}
			for _, value := range values {
				all = append(all, value.(*sql.NullString).String)
			}
		}
		return strings.Join(all, " "), rows.Err()
	}
}

func sendPgx(query func(context.Context, string, ...any) (pgx.Rows, error)) sender {
	return func(ctx context.Context, statement string, arg any) (string, error) {
		rows, err := query(ctx, statement, arg)
		if err != nil {
			return "", err
		}
		all, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) ([]any, error) { return row.Values() })
		return fmt.Sprint(all), err
	}
}

// shop is an inbox with the consumer "shop".
type shop struct {
	database

	t      *testing.T
	pool   *sql.DB // nil with native pgx
	joined *sql.DB // likewise
	box    *inbox.Inbox
	send   sender
	runs   atomic.Int64 // of handlers
}

// open returns a shop that has one connection from now on.
func (d database) open(t *testing.T, c inbox.Config) *shop {
	if d.driver != native {
		return d.openOn(t, testkit.Pool(t, d.driver, d.dsn), c)
	}
	pool := must(pgxpool.New(t.Context(), d.dsn+"&pool_max_conns=1"))
	t.Cleanup(pool.Close)
	s := &shop{database: d, t: t, send: sendPgx(pgxinbox.DB(pool, inbox.DBConfig{Lenient: true}).Query)}
	s.box = must(pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: quiet(c), AllowLossOnCrash: true}))
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "shop"}))
	return s
}

func (d database) openOn(t *testing.T, pool *sql.DB, c inbox.Config) *shop {
	s := &shop{database: d, t: t, pool: pool}
	if d.driver == mariaDB {
		s.box = must(mysqlinbox.Open(t.Context(), pool, mysqlinbox.Config{Config: quiet(c), AllowLossOnCrash: true}))
	} else {
		s.box = must(pginbox.Open(t.Context(), pool, pginbox.Config{Config: quiet(c), AllowLossOnCrash: true}))
	}
	pool.SetMaxOpenConns(1)
	s.joined = must(s.box.DB(inbox.DBConfig{Lenient: true}))
	t.Cleanup(func() { s.joined.Close() })
	s.send = d.sendSQL(s.joined)
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "shop"}))
	return s
}

func quiet(c inbox.Config) inbox.Config {
	c.Service, c.Logger = "shop", slog.New(slog.DiscardHandler)
	return c
}

var keys atomic.Int64

func newClaim() inbox.Claim { return inbox.Claim{Consumer: "shop", Key: fmt.Sprint(keys.Add(1))} }

func (s *shop) do(c inbox.Claim, handler func(ctx context.Context) error) (inbox.Outcome, error) {
	return s.box.Do(context.Background(), c, func(ctx context.Context) error {
		s.runs.Add(1)
		return handler(ctx)
	})
}

// process handles a new message, which must succeed.
func (s *shop) process(handler func(ctx context.Context) error) {
	s.t.Helper()
	if out, err := s.do(newClaim(), handler); out != inbox.Processed {
		s.t.Fatalf("%s: %v", out, err)
	}
}

func (s *shop) sends(statement string, arg any) func(ctx context.Context) error {
	return func(ctx context.Context) error {
		_, err := s.send(ctx, statement, arg)
		return err
	}
}

const (
	take   = "UPDATE stock SET n = n + 1 WHERE id = $1"
	warmUp = 3 // messages: one in the driver's transaction, one that sees a statement, one that prepares it
)

// warm leaves a statement prepared.
func (s *shop) warm(statement string, arg any) {
	s.t.Helper()
	for range warmUp {
		s.process(s.sends(statement, arg))
	}
}

func (s *shop) wantTaken(want int) {
	s.t.Helper()
	if got := testkit.Count(s.t, s.admin, "SELECT n FROM stock WHERE id = 1"); got != want {
		s.t.Errorf("%d effects, want %d", got, want)
	}
}

// kept returns the number of the user's statements that the pool's connection has prepared.
func (s *shop) kept() int {
	if s.driver != mariaDB {
		return testkit.Count(s.t, s.pool, "SELECT count(*) FROM pg_prepared_statements WHERE NOT from_sql")
	}
	return s.status("COM_STMT_PREPARE") - s.status("COM_PREPARE_SQL") - s.status("COM_STMT_CLOSE") - s.chainedClaims()
}

// chainedClaims returns 1 if the pool's connection has prepared a claim to be handed on.
func (s *shop) chainedClaims() int {
	if sqldb.HandOnForced(s.pool) { // otherwise, a full pool gets its connection back
		return 1
	}
	return 0
}

func (s *shop) status(name string) int {
	return testkit.Count(s.t, s.pool, "SELECT variable_value FROM information_schema.session_status WHERE variable_name = '"+name+"'")
}

func databaseName(dsn string) string { return must(mysql.ParseDSN(dsn)).DBName }

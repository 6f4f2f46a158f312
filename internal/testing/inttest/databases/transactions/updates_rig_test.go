package transactions

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// route is a way from a handler to its transaction.
type route struct {
	name, driver string
	// onTx says that the handler uses the Tx function of its store, and not a joining pool. onSQLTx is for inbox.SQLTx.
	onTx, onSQLTx, pgBouncer bool
	lockWait                 time.Duration
}

var (
	pqPool     = route{name: "pq", driver: pq}
	pqTx       = route{name: "pq-Tx", driver: pq, onTx: true}
	nativePool = route{name: "native", driver: native}
	nativeTx   = route{name: "native-Tx", driver: native, onTx: true}
	mysqlPool  = route{name: "mysql", driver: mariaDB}

	mainRoutes = []route{pqPool, nativeTx, mysqlPool}
	allRoutes  = []route{
		pqPool, pqTx, nativePool, nativeTx, mysqlPool,
		{name: "mysql-Tx", driver: mariaDB, onTx: true},
		{name: "pgx", driver: stdlib},
		{name: "pgbouncer", driver: pq, pgBouncer: true},
		{name: "pq-SQLTx", driver: pq, onSQLTx: true},
		{name: "mysql-SQLTx", driver: mariaDB, onSQLTx: true},
	}
)

// clerk is an inbox without a broker, with the consumers "shop" and "returns".
type clerk struct {
	*instance

	route    route
	database database
	box      *inbox.Inbox
	handled  atomic.Int64 // runs of handlers
}

// eachRoute runs a test on a new database for each route.
func eachRoute(t *testing.T, test func(t *testing.T, c *clerk), routes ...route) {
	t.Parallel()
	for _, r := range testkit.Sample(t, routes...) {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			d := databaseFor(t, r.driver)
			if r.pgBouncer {
				d.dsn = testkit.BehindPgBouncer(t, d.dsn, "binary_parameters=yes")
			}
			test(t, d.openClerk(t, r, sql.LevelDefault))
		})
	}
}

func (d database) openClerk(t *testing.T, r route, level sql.IsolationLevel) *clerk {
	const connections = "6"

	c := &clerk{instance: &instance{world: &world{t: t, store: d.driver, admin: d.admin}}, route: r, database: d}
	config := quiet(inbox.Config{LockWait: r.lockWait})
	switch d.driver {
	case native:
		pool := must(pgxpool.New(t.Context(), d.dsn+"&pool_max_conns="+connections))
		t.Cleanup(pool.Close)
		store := pgxinbox.Config{Config: config, AllowLossOnCrash: true}
		if level != sql.LevelDefault {
			store.Isolation = pgx.TxIsoLevel(strings.ToLower(level.String()))
		}
		c.box = must(pgxinbox.Open(t.Context(), pool, store))
		c.onPgx(pgxinbox.DB(pool, inbox.DBConfig{Strict: true}))
	case mariaDB:
		store := mysqlinbox.Config{Config: config, Isolation: level, AllowLossOnCrash: true}
		c.box = must(mysqlinbox.Open(t.Context(), testkit.Pool(t, d.driver, d.dsn), store))
	default:
		store := pginbox.Config{Config: config, Isolation: level, AllowLossOnCrash: true}
		c.box = must(pginbox.Open(t.Context(), testkit.Pool(t, d.driver, d.dsn), store))
	}

	switch {
	case r.onTx && d.driver == native:
		c.onPgx(ownPgxTx{})
	case r.onTx:
		c.onSQL(ownTx{inbox.Tx})
	case r.onSQLTx:
		c.onSQL(ownTx{func(ctx context.Context) (driver.DBTX, error) { return inbox.SQLTx(ctx) }})
	case d.driver != native:
		joined := must(c.box.DB(inbox.DBConfig{Strict: true}))
		t.Cleanup(func() { joined.Close() })
		c.onSQL(joined)
	}

	for _, name := range []string{"shop", "returns"} {
		testkit.Must(t, c.box.Register(t.Context(), inbox.Consumer{Name: name}))
	}
	return c
}

// rival returns a second instance.
func (c *clerk) rival() *clerk { return c.database.openClerk(c.t, c.route, sql.LevelDefault) }

// newConsumer returns a consumer that has learned no precaution, and has the default isolation level.
func (c *clerk) newConsumer() string {
	name := "consumer-" + newClaim().Key
	testkit.Must(c.t, c.box.Register(c.t.Context(), inbox.Consumer{Name: name}))
	return name
}

// try handles a new message of a consumer.
func (c *clerk) try(consumer string, handler func(ctx context.Context) error) error {
	claim := newClaim()
	claim.Consumer = consumer
	_, err := c.box.Do(context.Background(), claim, func(ctx context.Context) error {
		c.handled.Add(1)
		return handler(ctx)
	})
	return err
}

// process handles a new message, which must succeed at its first attempt, and returns the number of its runs.
func (c *clerk) process(handler func(ctx context.Context) error) (runs int) {
	c.t.Helper()
	testkit.Must(c.t, c.try("shop", func(ctx context.Context) error {
		runs++
		return handler(ctx)
	}))
	return runs
}

// script returns a handler that sends statements without arguments.
func (c *clerk) script(statements ...string) func(ctx context.Context) error {
	return func(ctx context.Context) (err error) {
		for _, statement := range statements {
			if strings.HasPrefix(statement, "SELECT") {
				_, err = c.number(ctx, statement)
			} else {
				err = c.exec(ctx, statement)
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}

func (c *clerk) want(query string, want int) {
	c.t.Helper()
	if got := testkit.Count(c.t, c.admin, query); got != want {
		c.t.Errorf("%s: got %d, want %d", query, got, want)
	}
}

func isTransient(err error) bool { return err != nil && inbox.ClassOf(err) == driver.Transient }

// ownTx sends each statement through the transaction that a function of package inbox returns.
type ownTx struct {
	of func(context.Context) (driver.DBTX, error)
}

func (tx ownTx) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return must(tx.of(ctx)).ExecContext(ctx, query, args...)
}

func (tx ownTx) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return must(tx.of(ctx)).QueryRowContext(ctx, query, args...)
}

// ownPgxTx sends each statement through pgxinbox.Tx.
type ownPgxTx struct{}

func (ownPgxTx) Exec(ctx context.Context, query string, args ...any) (pgconn.CommandTag, error) {
	return must(pgxinbox.Tx(ctx)).Exec(ctx, query, args...)
}

func (ownPgxTx) QueryRow(ctx context.Context, query string, args ...any) pgx.Row {
	return must(pgxinbox.Tx(ctx)).QueryRow(ctx, query, args...)
}

var errUndo = errors.New("undo the savepoint")

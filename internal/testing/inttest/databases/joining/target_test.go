package joining

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// A target is a driver on a database of its own.
type target struct {
	t       *testing.T
	dialect dialect
	driver  string                           // of database/sql; empty for native pgx
	source  func(l level, plain bool) string // a plain pool hardly waits for locks: the oracle runs one step at a time
	ofInbox *database
	ofPlain *database // the same as ofInbox, except on SQLite
	pools   map[string]*connections
	joined  map[string]*joined
	log     lockedLog
	keys    int
}

// A database has the tables of the programs.
type database struct {
	dialect dialect
	admin   *sql.DB
	dirty   bool // the tables need a reset
}

func newDatabase(d dialect, admin *sql.DB) *database {
	for _, statement := range d.schema() {
		must(admin.Exec(statement))
	}
	return &database{dialect: d, admin: admin}
}

// targets has each pool. The server of "mariadb" can be MySQL, too.
var targets = []namedTarget{
	{"pq", func(t *testing.T) *target { return onPostgres(t, "postgres") }},
	{"stdlib", func(t *testing.T) *target { return onPostgres(t, "pgx") }},
	{"pgx", func(t *testing.T) *target { return onPostgres(t, "") }},
	{"mariadb", func(t *testing.T) *target { return onMySQL(t, testkit.NewMariaDBDatabase(t)) }},
	{"sqlite", onSQLite},
}

type namedTarget struct {
	name string
	open func(t *testing.T) *target
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

const idleConnections = 8

func openSQL(t *testing.T, driver, source string) *sql.DB {
	db := must(sql.Open(driver, source))
	db.SetMaxIdleConns(idleConnections)
	t.Cleanup(func() { db.Close() })
	return db
}

func newTarget(t *testing.T, d dialect, driver string, admin *sql.DB, source func(level, bool) string) *target {
	db := newDatabase(d, admin)
	return &target{
		t: t, dialect: d, driver: driver, ofInbox: db, ofPlain: db, source: source,
		pools: map[string]*connections{}, joined: map[string]*joined{},
	}
}

// onPostgres connects as a role of its own, because row-level security does not bind a superuser.
func onPostgres(t *testing.T, driver string) *target {
	server, role := openSQL(t, "postgres", testkit.Postgres(t)), testkit.Name(t)
	must(server.Exec(fmt.Sprintf("CREATE ROLE %s LOGIN PASSWORD '%[1]s' IN ROLE pg_monitor", role)))
	t.Cleanup(func() { must(server.Exec("DROP ROLE " + role)) })

	address := testkit.NewPostgresDatabase(t)
	source := func(l level, plain bool) string {
		u := must(url.Parse(address))
		u.User = url.UserPassword(role, role)
		q := u.Query()
		q.Set("default_transaction_isolation", string(l))
		q.Set("TimeZone", "UTC")
		q.Set("synchronous_commit", "off")
		if plain {
			q.Set("lock_timeout", "20ms")
		}
		u.RawQuery = strings.ReplaceAll(q.Encode(), "+", "%20")
		return u.String()
	}
	admin := openSQL(t, "postgres", address)
	must(admin.Exec("ALTER ROLE " + role + " SET deadlock_timeout = '30ms'; SET synchronous_commit = off"))
	tg := newTarget(t, postgresDialect, driver, admin, source)

	owner := openSQL(t, "postgres", source(readCommitted, false))
	defer owner.Close()
	if err := pginbox.Migrate(t.Context(), owner, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	return tg
}

func onMySQL(t *testing.T, address string) *target {
	config := must(mysql.ParseDSN(address))
	config.MultiStatements = true
	admin := openSQL(t, "mysql", config.FormatDSN())
	if err := mysqlinbox.Migrate(t.Context(), admin, mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	isolation := "tx_isolation"
	if version := must(sqlHandle{admin}.query(t.Context(), "SELECT version()")); !strings.Contains(version, "MariaDB") {
		isolation = "transaction_isolation"
	}
	return newTarget(t, mysqlDialect, "mysql", admin, func(l level, plain bool) string {
		config := must(mysql.ParseDSN(address))
		config.Params = map[string]string{isolation: "'" + strings.ReplaceAll(string(l), " ", "-") + "'"}
		if plain {
			config.Params["innodb_lock_wait_timeout"] = "0" // MySQL makes it one second
		}
		return config.FormatDSN()
	})
}

// onSQLite gives the plain pool a file of its own. A file has one write lock, for which the plain pool does not wait,
// and an inbox takes it in the background for its heartbeats and its history.
func onSQLite(t *testing.T) *target {
	const (
		settings = "?_pragma=journal_mode(WAL)&_pragma=synchronous(OFF)&_pragma=foreign_keys(1)"
		patient  = "&_pragma=busy_timeout(10000)"
	)
	dir := t.TempDir()
	shop, oracle := "file:"+filepath.Join(dir, "shop.db")+settings, "file:"+filepath.Join(dir, "oracle.db")+settings
	migrated := func(file string) *sql.DB {
		admin := openSQL(t, "sqlite", file+patient)
		testkit.Must(t, sqliteinbox.Migrate(t.Context(), admin, sqliteinbox.Config{}))
		return admin
	}

	tg := newTarget(t, sqliteDialect, "sqlite", migrated(shop), func(_ level, plain bool) string {
		if plain {
			return oracle
		}
		return shop + patient
	})
	tg.ofPlain = newDatabase(sqliteDialect, migrated(oracle))
	return tg
}

// connections is a pool of the driver.
type connections struct {
	handle

	t   *testing.T
	sql *sql.DB
	pgx *pgxpool.Pool
}

func (tg *target) pool(l level, plain bool) *connections {
	source := tg.source(l, plain)
	if tg.pools[source] != nil {
		return tg.pools[source]
	}

	c := &connections{t: tg.t}
	if tg.driver == "" {
		c.pgx = must(pgxpool.New(context.Background(), source+"&pool_max_conns=8"))
		c.handle = pgxHandle{c.pgx}
		tg.t.Cleanup(c.pgx.Close)
	} else {
		c.sql = openSQL(tg.t, tg.driver, source)
		c.handle = sqlHandle{c.sql}
	}
	tg.pools[source] = c
	return c
}

// each calls fn for each connection that is in the pool.
func (c *connections) each(fn func(conn handle)) {
	ctx := context.Background()
	if c.pgx != nil {
		// A connection that is being closed or reset counts as acquired.
		testkit.Poll(time.Minute, func() bool { return c.pgx.Stat().AcquiredConns() == 0 })
		for _, conn := range c.pgx.AcquireAllIdle(ctx) {
			defer conn.Release()
			fn(pgxHandle{conn})
		}
		return
	}

	// With this limit, Conn waits for a connection that is handed on, or in use in the background.
	open := c.sql.Stats().OpenConnections
	c.sql.SetMaxOpenConns(open)
	defer c.sql.SetMaxIdleConns(idleConnections)
	defer c.sql.SetMaxOpenConns(0)

	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for range open {
		conn := must(c.sql.Conn(ctx))
		defer conn.Close()
		fn(sqlHandle{conn})
	}
}

func (tg *target) clean(conn handle) {
	for _, statement := range tg.dialect.clean() {
		must(conn.exec(context.Background(), statement))
	}
}

// joined is an inbox with its joining pool.
type joined struct {
	box       *inbox.Inbox
	db        handle
	pool      *connections
	consumers int
	consumer  string // empty if the next program needs a new one
}

// mostConsumers keeps the registry small. A new inbox uses the names again.
const mostConsumers = 30

// join returns the inbox for a program. An ordinary program never waits until LockWait, so a slow machine cannot make
// it fail.
func (tg *target) join(p program) *joined {
	lockWait := 20 * time.Second
	if !p.ordinary() {
		lockWait = 150 * time.Millisecond
	}
	key := fmt.Sprint(p.level, lockWait)
	j := tg.joined[key]
	if j == nil || j.consumer == "" && j.consumers == mostConsumers {
		j = tg.openInbox(p.level, lockWait)
		tg.joined[key] = j
	}
	if j.consumer == "" {
		j.consumers++
		j.consumer = fmt.Sprint("shop", j.consumers)
		must(0, j.box.Register(tg.t.Context(), inbox.Consumer{Name: j.consumer}))
	}
	return j
}

func (tg *target) openInbox(l level, lockWait time.Duration) *joined {
	ctx, j := tg.t.Context(), &joined{pool: tg.pool(l, false)}
	config := inbox.Config{
		Service: "shop", LockWait: lockWait, Deadline: 30 * time.Second,
		Logger: slog.New(slog.NewTextHandler(&tg.log, &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	switch {
	case tg.driver == "":
		j.box = must(pgxinbox.Open(ctx, j.pool.pgx, pgxinbox.Config{Config: config, AllowLossOnCrash: true}))
		j.db = pgxHandle{pgxinbox.DB(j.pool.pgx, inbox.DBConfig{Strict: true})}
	case tg.dialect == postgresDialect:
		j.box = must(pginbox.Open(ctx, j.pool.sql, pginbox.Config{Config: config, AllowLossOnCrash: true}))
	case tg.dialect == mysqlDialect:
		j.box = must(mysqlinbox.Open(ctx, j.pool.sql, mysqlinbox.Config{Config: config, AllowLossOnCrash: true}))
	default:
		j.box = must(sqliteinbox.Open(ctx, j.pool.sql, sqliteinbox.Config{Config: config, AllowLossOnPowerFailure: true}))
	}
	if j.db == nil {
		db := must(j.box.DB(inbox.DBConfig{Strict: true}))
		tg.t.Cleanup(func() { db.Close() })
		j.db = sqlHandle{db}
	}
	return j
}

// reset is called before each run.
func (db *database) reset() {
	if db.dirty {
		must(db.admin.Exec(db.dialect.reset()))
	}
	db.dirty = true
}

// tables returns the number of claims, and the rows that differ from those after reset.
func (db *database) tables() (claims int, changed string) {
	rows := must(db.admin.Query(db.dialect.dump()))
	defer rows.Close()
	for rows.Next() {
		var table string
		var id, n int64
		must(0, rows.Scan(&table, &id, &n))
		if table == "claims" {
			claims = int(n)
		} else {
			changed += fmt.Sprintf("%s[%d]=%d ", table, id, n)
		}
	}
	must(0, rows.Err())
	db.dirty = claims > 0 || changed != ""
	return claims, changed
}

type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(line)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

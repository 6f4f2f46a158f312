package mysqlinbox_test

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// patience limits what the tests themselves ask the server.
const patience = testkit.Patience

// variant is a way to use the store. It must make no difference.
type variant struct {
	name string
	// dsn changes the data source name. Defaults to nil: no change.
	dsn    func(*mysql.Config)
	config mysqlinbox.Config
	// own is a pool opened with mysqlinbox.DSN, an Isolation, autocommit=0 and the wait_timeout of a claim.
	own bool
	// plain uses only statements that MySQL has, too.
	plain bool
	// eager makes the first run of a consumer take a shortcut, too.
	eager bool
}

// The first four are both kinds of pool, each with the statements of MariaDB and of MySQL.
var variants = []variant{
	{name: "shared"},
	{name: "own", own: true},
	{name: "shared-plain", plain: true},
	{name: "own-plain", own: true, plain: true},
	{name: "repeatable-read", config: mysqlinbox.Config{Isolation: sql.LevelRepeatableRead}, dsn: func(c *mysql.Config) {
		c.ClientFoundRows, c.InterpolateParams, c.ParseTime = true, true, true
		c.Loc, _ = time.LoadLocation("Asia/Tokyo")
		set(c, "time_zone", "'+09:00' /*M!100600 , innodb_snapshot_isolation = 1 */")
	}},
	{name: "serializable", own: true, config: mysqlinbox.Config{Isolation: sql.LevelSerializable}, dsn: func(c *mysql.Config) {
		c.MultiStatements, c.ParseTime = true, true
		c.Collation = "latin1_swedish_ci"
		set(c, "time_zone", "'-08:00'", "sql_mode", "'ANSI_QUOTES,NO_BACKSLASH_ESCAPES,PIPES_AS_CONCAT'")
	}},
}

// claimVariants cover both kinds of pool and both kinds of statements. With the tag "long", they are all four pairs.
var claimVariants = testkit.Size([]variant{variants[0], variants[3]}, variants[:4])

// andEager adds variants for the conformance suites, with the tag "long".
func andEager(vs []variant) []variant {
	return testkit.Size(vs, append([]variant{{name: "eager", eager: true}, {name: "own-eager", own: true, eager: true}}, vs...))
}

// set adds variables of the session, as name and value.
func set(c *mysql.Config, variables ...string) {
	if c.Params == nil {
		c.Params = make(map[string]string)
	}
	for i := 0; i < len(variables); i += 2 {
		c.Params[variables[i]] = variables[i+1]
	}
}

// open opens an inbox on a pool of its own.
func (v variant) open(t *testing.T, dsn string, c mysqlinbox.Config) (*inbox.Inbox, *sql.DB) {
	t.Helper()
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	db := openDB(t, v.source(t, dsn, c))
	open := mysqlinbox.Open
	if v.plain {
		open = mysqlinbox.OpenPlain
	} else if v.eager {
		open = mysqlinbox.OpenEager
	}
	box, err := open(t.Context(), db, c)
	testkit.Must(t, err)
	return box, db
}

// source returns the data source name of the variant.
func (v variant) source(t *testing.T, dsn string, c mysqlinbox.Config) string {
	t.Helper()
	if v.own {
		idle := cmp.Or(c.Deadline, time.Minute) + 2*time.Second
		dsn = changed(t, dsn, func(c *mysql.Config) { set(c, "wait_timeout", strconv.Itoa(int(idle.Seconds()))) })
	}
	if v.dsn != nil {
		dsn = changed(t, dsn, v.dsn)
	}
	if v.own {
		dsn = changed(t, dsn, func(c *mysql.Config) { set(c, "autocommit", "0") })
		c.Isolation = cmp.Or(c.Isolation, sql.LevelReadCommitted)
		var err error
		if dsn, err = mysqlinbox.DSN(dsn, c); err != nil {
			t.Fatal(err)
		}
	}
	return dsn
}

func changed(t *testing.T, dsn string, change func(*mysql.Config)) string {
	t.Helper()
	c, err := mysql.ParseDSN(dsn)
	if err != nil {
		t.Fatal("parse the data source name of the server")
	}
	change(c)
	return c.FormatDSN()
}

func openDB(t *testing.T, dsn string) *sql.DB { return testkit.StrictPool(t, "mysql", dsn) }

// stock opens an inbox on a new database, with a table that handlers write to.
func stock(t *testing.T, v variant, c mysqlinbox.Config) (box *inbox.Inbox, db *sql.DB, dsn string) {
	t.Helper()
	dsn = testkit.NewMariaDBDatabase(t)
	db = openDB(t, dsn)
	testkit.Must(t, mysqlinbox.Migrate(t.Context(), db, c))
	exec(t, db, "CREATE TABLE stock (item INT NOT NULL PRIMARY KEY, n INT NOT NULL)", "INSERT INTO stock VALUES (1, 0), (2, 0), (3, 0)",
		"CREATE TABLE scratch (a INT)")
	box, _ = v.open(t, dsn, c)
	register(t, box)
	return box, db, dsn
}

func register(t *testing.T, box *inbox.Inbox) {
	t.Helper()
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock", Service: "shop"}))
}

func claim(key string) inbox.Claim { return inbox.Claim{Consumer: "stock", Key: key} }

// add is a handler's write, through the handle.
func add(ctx context.Context, item int) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, fmt.Sprintf("UPDATE stock SET n = n + 1 WHERE item = %d", item))
	return err
}

// raw sends statements past the handle.
func raw(ctx context.Context, statements ...string) error {
	tx, err := inbox.UncheckedTx(ctx)
	for _, s := range statements {
		if err == nil {
			_, err = tx.ExecContext(ctx, s)
		}
	}
	return err
}

// needMariaDB skips a test of something that MySQL does not have.
func needMariaDB(t *testing.T) {
	t.Helper()
	if !testkit.IsMariaDB(t) {
		t.Skip("only MariaDB has this")
	}
}

// sequence returns a table with the numbers from 1 to n in the column seq. n is at most 100,000.
func sequence(n int) string {
	const digits = "(SELECT 0 AS d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5 UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)"
	return fmt.Sprintf("(SELECT 1 + a.d + 10 * b.d + 100 * c.d + 1000 * e.d + 10000 * f.d AS seq FROM %[1]s a, %[1]s b, %[1]s c, %[1]s e, %[1]s f HAVING seq <= %[2]d) s", digits, n)
}

func none(context.Context) error { return nil }

func never(t *testing.T) func(context.Context) error {
	return func(context.Context) error {
		t.Error("the handler was called")
		return nil
	}
}

var exec = testkit.Exec

var count = testkit.Count

// isWaiting reports whether a session of the database waits for a lock.
func isWaiting(ctx context.Context, db *sql.DB) (bool, error) {
	n, err := waiters(ctx, db)
	return n > 0, err
}

var looking sync.Mutex

func waiters(ctx context.Context, db *sql.DB) (n int, err error) {
	// The server renews what it shows only after 0.1 s without a question.
	looking.Lock()
	defer looking.Unlock()
	if _, err := db.ExecContext(ctx, "DO SLEEP(0.11)"); err != nil {
		return 0, err
	}
	err = db.QueryRowContext(ctx, `SELECT count(*) FROM information_schema.INNODB_TRX t JOIN information_schema.PROCESSLIST p ON p.ID = t.trx_mysql_thread_id
		WHERE p.DB = DATABASE() AND t.trx_state = 'LOCK WAIT'`).Scan(&n)
	return n, err
}

// waitFor returns when n sessions wait for a lock.
func waitFor(t *testing.T, db *sql.DB, n int) {
	t.Helper()
	for {
		waiting, err := waiters(t.Context(), db)
		testkit.Must(t, err)
		if waiting >= n {
			return
		}
	}
}

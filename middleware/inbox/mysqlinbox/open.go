package mysqlinbox

import (
	"cmp"
	"context"
	"database/sql"
	"embed"
	"errors"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Config of an inbox in MySQL or MariaDB. The zero value works.
type Config struct {
	// Config of every store. LockWait is rounded up to whole seconds here.
	inbox.Config

	// Table that holds the claims, with or without a database before a dot. The registry,
	// sekali_consumers, is in the same database. Defaults to "processed_messages" in the database of
	// the data source name.
	Table string
	// Isolation of the claim's transaction: sql.LevelReadCommitted, LevelRepeatableRead or
	// LevelSerializable. With the last two, a handler also locks the gaps between rows, and the claims
	// and writes of others wait for it. The first turns off the checks against lost updates, see
	// package inbox. Defaults to READ COMMITTED, and to SERIALIZABLE for a consumer whose
	// repositories on Inbox.DB rely on a stronger default of the pool: see docs/guides/databases.md.
	Isolation sql.IsolationLevel
	// AllowLossOnCrash accepts a server that can lose commits in a crash, although their messages
	// were acknowledged: innodb_flush_log_at_trx_commit is 0 or 2, or the binary log is on and sync_binlog is not 1.
	// It also accepts semi-synchronous replication with the wait point AFTER_COMMIT, where a failover can lose them.
	// Defaults to false: Open refuses such a server.
	AllowLossOnCrash bool
}

const (
	opOpen          = "open mysqlinbox"
	defaultLockWait = 10 * time.Second
)

// Open checks the server and the live tables, and returns an inbox on db. It creates nothing, see
// Migrate. An existing table without the column fingerprint is accepted; the log says what is
// missing then. ctx limits only the check. The caller keeps db and closes it.
//
// db can be any pool of github.com/go-sql-driver/mysql, with or without autocommit. Set
// db.SetMaxIdleConns to the number of handlers that run at once. Open closes the idle connections, because
// their sessions can be older than a SET GLOBAL.
func Open(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	store, err := openStore(ctx, db, c, manner{})
	if err != nil {
		return nil, err
	}
	return inbox.New(store, c.Config)
}

// manner is for tests.
type manner struct {
	plain bool // only statements that MySQL has, too
	eager bool // see sqlstore.Shortcuts
}

func openStore(ctx context.Context, db *sql.DB, c Config, m manner) (driver.Store, error) {
	c.Logger = secret.Logger(c.Logger)
	store, err := newStore(ctx, db, c, m)
	if err == nil {
		err = store.Ready(ctx, "mysqlinbox")
	}
	if err == nil {
		store.WatchPool(c.Logger)
		err = sqldb.MySQL.CheckDriver(ctx, db, c.Logger)
	}
	if err != nil {
		return nil, sqlstore.OpenError(opOpen, class, err)
	}
	return store, nil
}

// newStore checks the server and the table of claims.
func newStore(ctx context.Context, db *sql.DB, c Config, m manner) (*sqlstore.Store, error) {
	t, err := c.table()
	if err != nil {
		return nil, err
	}
	if err := renewSessions(ctx, db); err != nil {
		return nil, err
	}
	if _, err := migrations(t).Check(ctx, db, "mysqlinbox"); err != nil {
		return nil, err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	v, err := readVariables(ctx, tx)
	if err == nil {
		err = v.check(c)
	}
	if m.plain {
		delete(v, "version")
	}
	if err != nil {
		return nil, err
	}
	if t.Schema == "" {
		var database sql.NullString
		if err := tx.QueryRowContext(ctx, "SELECT DATABASE()").Scan(&database); err != nil {
			return nil, err
		}
		if database.String == "" {
			return nil, errors.New("the data source name has no database: add it after the slash, or set Table to \"database.table\"")
		}
		t = t.In(database.String, sqlstore.QuoteBacktick) // a USE that is left on a connection cannot lead to another table
	}
	in := t
	if v["lower_case_table_names"] != "0" {
		in.Schema, in.Name = strings.ToLower(t.Schema), strings.ToLower(t.Name)
	}
	columns, err := live(t, in).Check(ctx, tx, &t, c.Logger)
	if err == nil && !c.AllowReadOnly {
		err = in.CheckWritable(ctx, tx, sqldb.MySQL)
	}
	if err != nil {
		return nil, err
	}
	cl, err := newClaimer(v, columns["processed_at"], c)
	if err != nil {
		return nil, err
	}
	if !v.on("autocommit") && !c.AllowReadOnly {
		c.Logger.WarnContext(ctx, "autocommit is off on this pool, so your own writes outside a transaction can be lost: "+
			"set autocommit=1 in the data source name, unless only Sekali uses the pool")
	}
	if cl.local {
		c.Logger.WarnContext(ctx, "column processed_at of "+t.Claims+" has the time zone of other sessions in its old rows: their ages can be wrong by hours, so a purge keeps them longer")
	}
	_ = tx.Rollback() // the rest needs its connection
	d := cl.backend()
	if !c.NoShortcuts && !c.AllowReadOnly {
		d.Shortcuts = cl.shortcuts(ctx, db, t)
	}
	if d.Shortcuts != nil {
		d.Shortcuts.Eager = m.eager
		d.Shortcuts.PreparesRepeats = true
	}
	if d.Shortcuts != nil && v.on("autocommit") {
		d.MarkShortcut = cl.markShortcut()
	}
	d.Isolation = cmp.Or(c.Isolation, sql.LevelReadCommitted)
	pool := join.ParseLevel(cmp.Or(v["transaction_isolation"], v["tx_isolation"]))
	return sqlstore.New(db, d, t, join.Isolation{Declared: c.Isolation, Pool: pool}), nil
}

//go:embed schema/*.sql
var schema embed.FS

func init() { sqlstore.RegisterMigrations(sqldb.MySQL, schema) }

func migrations(t sqlstore.Table) sqldb.Migrations { return t.Migrations(sqldb.MySQL, schema) }

// Schema returns the statements that create the tables under their default names. Paste
// them into any migration tool.
func Schema() string {
	return migrations(sqlstore.DefaultNames(sqlstore.QuoteBacktick)).Text()
}

// Migrate creates or upgrades the tables that Open needs. After an error, the next call
// continues. It is safe to call from several processes at once, and at every start. It uses only
// Config.Logger and Config.Table, whose database must exist.
func Migrate(ctx context.Context, db *sql.DB, c Config) error {
	const op = "migrate mysqlinbox"
	t, err := c.table()
	if err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	steps := migrations(t)
	steps.Logger = c.Logger
	if err := steps.Run(ctx, db); err != nil {
		return sqlstore.OpenError(op, class, err)
	}
	return nil
}

func (c Config) table() (sqlstore.Table, error) {
	return sqlstore.ParseTable(c.Table, sqlstore.QuoteBacktick)
}

// seconds rounds up, because the server knows no shorter waits.
func seconds(d time.Duration) int { return int((max(d, 0) + time.Second - 1) / time.Second) }

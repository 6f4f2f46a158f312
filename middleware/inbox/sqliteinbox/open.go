package sqliteinbox

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Config of an inbox in SQLite. The zero value works.
type Config struct {
	inbox.Config

	// Table that holds the claims. The registry, sekali_consumers, is in the same file. Defaults to
	// "processed_messages".
	Table string
	// AllowLossOnPowerFailure accepts settings with which a power failure can undo the last commits,
	// although their messages were acknowledged, and databases in memory. Set it for tests. Defaults
	// to false: Open refuses such settings.
	AllowLossOnPowerFailure bool
}

// DSN returns a data source name for a file, with settings that Open accepts: WAL, a sync at every
// commit, a wait of 10 s for other processes, and foreign keys.
//
// If the file does not exist, DSN creates it empty, with the mode 0600. SQLite would let every user read it.
func DSN(path string) string {
	sqldb.CreatePrivate(path)

	q := url.Values{"_pragma": {"busy_timeout(10000)", "journal_mode(WAL)", "synchronous(FULL)", "foreign_keys(1)"}}
	return (&url.URL{Scheme: "file", Opaque: (&url.URL{Path: path}).EscapedPath(), RawQuery: q.Encode()}).String()
}

//go:embed schema/*.sql
var schema embed.FS

func init() { sqlstore.RegisterMigrations(sqldb.SQLite, schema) }

func migrations(t sqlstore.Table) sqldb.Migrations {
	return t.Migrations(sqldb.SQLite, schema)
}

// Schema returns the statements that create the tables under their default names. Paste
// them into any migration tool.
func Schema() string {
	return migrations(sqlstore.DefaultNames(sqlstore.QuoteDouble)).Text()
}

// Migrate creates or upgrades the tables that Open needs. It is safe to call from several
// processes at once, and at every start. It uses only Config.Table.
func Migrate(ctx context.Context, db *sql.DB, c Config) error {
	const op = "migrate sqliteinbox"
	t, err := c.table()
	if err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	if err := patiently(ctx, func() error { return migrations(t).Run(ctx, db) }); err != nil {
		return sqlstore.OpenError(op, class, err)
	}
	return nil
}

const opOpen = "open sqliteinbox"

// Open checks the settings of a new connection and the live tables, and returns an inbox on db. It
// creates nothing, see Migrate. An existing table without the column fingerprint is accepted; the log
// says what is missing then. ctx limits only the check. The caller keeps db and closes it.
func Open(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	c.Logger = secret.Logger(c.Logger)
	var store *sqlstore.Store
	err := patiently(ctx, func() (err error) {
		if store, err = newStore(ctx, db, c); err != nil {
			return err
		}
		return store.Ready(ctx, "sqliteinbox")
	})
	if err != nil {
		return nil, sqlstore.OpenError(opOpen, class, err)
	}
	return inbox.New(store, c.Config)
}

func newStore(ctx context.Context, db *sql.DB, c Config) (*sqlstore.Store, error) {
	t, err := c.table()
	if err != nil {
		return nil, err
	}
	if _, err := migrations(t).Check(ctx, db, "sqliteinbox"); err != nil {
		return nil, err
	}
	conn, release, err := fresh(ctx, db)
	if err != nil {
		return nil, err
	}
	defer release()
	if err := withHooks(conn, func(sqlite.HookRegisterer) {}); err != nil {
		return nil, err
	}
	s, err := readSettings(ctx, conn)
	if err == nil {
		err = s.check(c)
	}
	if err != nil {
		return nil, err
	}
	tx, err := conn.BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }()
	if _, err := live(t).Check(ctx, tx, &t, c.Logger); err != nil {
		if s.file == "" {
			err = fmt.Errorf("%w; a database in memory belongs to one connection: use a file, or call db.SetMaxOpenConns(1) before sqliteinbox.Migrate", err)
		}
		return nil, err
	}
	if !c.AllowReadOnly {
		if err := t.CheckWritable(ctx, tx, sqldb.SQLite); err != nil {
			return nil, err
		}
	}
	return sqlstore.New(db, backend(queueOf(s.file), s.file == ""), t, join.Isolation{}), nil
}

// table reads the name of the claims table.
func (c Config) table() (sqlstore.Table, error) {
	if strings.Contains(c.Table, ".") {
		return sqlstore.Table{}, errors.New("Table: an attached database belongs to one connection of the pool only; give a name without a dot")
	}
	return sqlstore.ParseTable(c.Table, sqlstore.QuoteDouble)
}

// patiently calls fn again while another process has locked the file, for 10 s: the first connection
// converts a new file to WAL, and SQLite does not wait for that, whatever busy_timeout is.
func patiently(ctx context.Context, fn func() error) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for {
		err := fn()
		if !busy(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(10 * time.Millisecond):
		}
	}
}

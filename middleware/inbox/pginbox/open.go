package pginbox

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// Config of an inbox in PostgreSQL. The zero value works.
type Config struct {
	inbox.Config

	// Table that holds the claims, with or without a schema before a dot. The registry,
	// sekali_consumers, is in the same schema. Defaults to "processed_messages" on the search
	// path.
	Table string
	// Isolation of the claim's transaction: sql.LevelReadCommitted, LevelRepeatableRead or
	// LevelSerializable. With the last two, a copy that comes while the first one runs gets a
	// serialization failure, and runs again. Any level turns off the checks against lost updates,
	// see package inbox. Defaults to READ COMMITTED, and for repositories on Inbox.DB and for InTx to the
	// default of the pool, if that is stronger.
	Isolation sql.IsolationLevel
	// AllowLossOnCrash accepts a server with fsync off, and leaves synchronous_commit as the
	// session has it. A crash of the server can then undo commits whose messages were
	// acknowledged. Defaults to false: the commit of a claim is synchronous.
	AllowLossOnCrash bool
}

const opOpen = "open pginbox"

// Open checks the server and the live tables, and returns an inbox on db. It creates
// nothing, see Migrate. An existing table without the column fingerprint is accepted; the
// log says what is missing then. ctx limits only the check.
//
// The caller keeps db and closes it. Set db.SetMaxIdleConns to the number of handlers that
// run at once: database/sql keeps 2, and opens a new connection for each other message.
func Open(ctx context.Context, db *sql.DB, c Config) (*inbox.Inbox, error) {
	return openInbox(ctx, db, c, false)
}

// openInbox sets Shortcuts.Eager to eager.
func openInbox(ctx context.Context, db *sql.DB, c Config, eager bool) (*inbox.Inbox, error) {
	t, err := c.table()
	if err != nil {
		return nil, driver.ConfigErrorf(opOpen, "%w", err)
	}
	switch c.Isolation {
	case sql.LevelDefault, sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable:
	default:
		return nil, driver.ConfigErrorf(opOpen, "Isolation is %s: use READ COMMITTED, REPEATABLE READ or SERIALIZABLE", c.Isolation)
	}
	c.Logger = secret.Logger(c.Logger)
	server, err := postgres.Check(ctx, db, &t, postgres.CheckOptions{Package: "pginbox", Op: opOpen, AllowLossOnCrash: c.AllowLossOnCrash, AllowReadOnly: c.AllowReadOnly, Logger: c.Logger})
	claims := claimer{commit: server.Commit, idle: server.Idle}
	if err == nil {
		err = claims.learnDriver(ctx, db)
	}
	if err == nil {
		err = sqldb.Postgres.CheckDriver(ctx, db, c.Logger)
	}
	if err == nil && claims.mayNameStatements() {
		err = postgres.CheckPooler(ctx, db)
	}
	if err == nil && !c.AllowPoolHooks {
		postgres.WarnOfPoolHook(ctx, db, c.Logger)
	}
	c.NoShortcuts = c.NoShortcuts || !claims.bare // a wrapper may rely on seeing BeginTx
	backend := claims.backend()
	if server.TwoPhase != "" {
		c.NoShortcuts = true
		commitInTwoPhases(backend, server.TwoPhase)
	}
	if err == nil && !c.NoShortcuts && !c.AllowReadOnly {
		c.NoShortcuts, err = postgres.BehindPgpool(ctx, db)
	}
	if err == nil && !c.NoShortcuts {
		backend.LoneRead = claims.loneRead(server.Isolation)
	}
	if err == nil && !c.NoShortcuts && !c.AllowReadOnly {
		backend.Shortcuts = claims.shortcuts(ctx, db, t)
		backend.MarkShortcut = postgres.MarkShortcut()
	}
	if backend.Shortcuts != nil {
		backend.Shortcuts.Eager = eager
	}
	store := sqlstore.New(db, backend, t, join.Isolation{Declared: c.Isolation, Pool: server.Isolation})
	store.WatchPool(c.Logger)
	if err == nil {
		err = store.Ready(ctx, "pginbox")
	}
	if err != nil {
		return nil, sqlstore.OpenError(opOpen, postgres.Class, err)
	}
	return inbox.New(store, c.Config)
}

func (c Config) table() (sqlstore.Table, error) {
	return sqlstore.ParseTable(c.Table, sqlstore.QuoteDouble)
}

// Schema returns the statements that create the tables under their default names. Paste
// them into any migration tool.
func Schema() string {
	return postgres.Migrations(sqlstore.DefaultNames(sqlstore.QuoteDouble)).Text()
}

// Migrate creates or upgrades the tables that Open needs. It is safe to call from several processes at
// once, and at every start. It uses only Config.Logger and Config.Table, whose schema must exist.
func Migrate(ctx context.Context, db *sql.DB, c Config) error {
	const op = "migrate pginbox"
	t, err := c.table()
	if err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	steps := postgres.Migrations(t)
	steps.Logger = c.Logger
	if err := steps.Run(ctx, db); err != nil {
		return sqlstore.OpenError(op, postgres.Class, fmt.Errorf("create the tables: %w", err))
	}
	return nil
}

// learnDriver looks at a connection of db.
func (c *claimer) learnDriver(ctx context.Context, db *sql.DB) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()

	return conn.Raw(func(raw any) error {
		c.pq, c.reportsRollback = isPQ(raw), sqldb.ReportsRollback(raw)
		c.bare = sqlstore.IsBare(raw, "github.com/lib/pq") || sqlstore.IsBare(raw, "github.com/jackc/pgx/v5/stdlib")
		c.pgxMode = sqldb.PgxMode(raw)
		return nil
	})
}

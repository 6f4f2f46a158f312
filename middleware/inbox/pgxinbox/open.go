package pgxinbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/base/secret"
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
	// Isolation of the claim's transaction: pgx.ReadCommitted, pgx.RepeatableRead or
	// pgx.Serializable. With the last two, a copy that comes while the first one runs gets a
	// serialization failure, and runs again. Any level turns off the checks against lost updates,
	// see package inbox. Defaults to pgx.ReadCommitted, and for repositories on [DB] and for InTx to the
	// default of the pool, if that is stronger.
	Isolation pgx.TxIsoLevel
	// AllowLossOnCrash accepts a server with fsync off, and leaves synchronous_commit as the
	// session has it. A crash of the server can then undo commits whose messages were
	// acknowledged. Defaults to false: the commit of a claim is synchronous.
	AllowLossOnCrash bool
}

const opOpen = "open pgxinbox"

// Open checks the server and the live tables, and returns an inbox on pool. It creates
// nothing, see Migrate. An existing table without the column fingerprint is accepted; the
// log says what is missing then. ctx limits only the check.
//
// The caller keeps pool and closes it. A run holds one connection from its claim to its
// commit, so MaxConns (pool_max_conns in the URL, 4 on a small machine) limits how many
// handlers run at once.
func Open(ctx context.Context, pool *pgxpool.Pool, c Config) (*inbox.Inbox, error) {
	t, err := c.table()
	if err != nil {
		return nil, driver.ConfigErrorf(opOpen, "%w", err)
	}
	switch c.Isolation {
	case "", pgx.ReadCommitted, pgx.RepeatableRead, pgx.Serializable:
	default:
		return nil, driver.ConfigErrorf(opOpen, "Isolation is %q: use pgx.ReadCommitted, pgx.RepeatableRead or pgx.Serializable", c.Isolation)
	}
	c.Logger = secret.Logger(c.Logger)
	db := stdlib.OpenDBFromPool(pool)
	server, err := postgres.Check(ctx, db, &t, postgres.CheckOptions{Package: "pgxinbox", Op: opOpen, AllowLossOnCrash: c.AllowLossOnCrash, AllowReadOnly: c.AllowReadOnly, Logger: c.Logger})
	if err == nil && pool.Config().MaxConns > 1 {
		err = postgres.CheckPooler(ctx, db)
	}
	if err == nil && !c.AllowPoolHooks {
		postgres.WarnOfPoolHook(ctx, db, c.Logger)
	}
	c.NoShortcuts = c.NoShortcuts || c.AllowReadOnly
	if err == nil && !c.NoShortcuts {
		c.NoShortcuts, err = postgres.BehindPgpool(ctx, db)
	}
	var prepares bool
	if err == nil {
		prepares, err = keepsStatements(ctx, db)
	}
	hook := sqldb.PgxPoolHook(db)
	err = errors.Join(err, db.Close())
	store := newStore(pool, t, c, server)
	store.idle = server.Idle
	store.prepares = prepares
	store.hasPoolHook = hook != ""
	if err == nil {
		err = store.Ready(ctx, "pgxinbox")
	}
	if err != nil {
		return nil, sqlstore.OpenError(opOpen, postgres.Class, err)
	}
	return inbox.New(store, c.Config)
}

// keepsStatements reports whether the pool has the default exec mode of pgx. It asks a connection, because the pool's
// configuration lacks the mode after pgxpool.New2, and BeforeConnect can change it.
func keepsStatements(ctx context.Context, db *sql.DB) (bool, error) {
	conn, err := sqldb.Postgres.Connect(ctx, db)
	if err != nil {
		return false, err
	}
	defer conn.Release(nil)

	adapter, ok := conn.Driver.(*stdlib.Conn)
	return ok && adapter.Conn().Config().DefaultQueryExecMode == pgx.QueryExecModeCacheStatement, nil
}

func (c Config) table() (sqlstore.Table, error) {
	return sqlstore.ParseTable(c.Table, sqlstore.QuoteDouble)
}

// newAdmin is the operators' side, the same as pginbox's. A *sql.DB has a goroutine, so each
// call has its own: nothing is left when the caller closes the pool.
func newAdmin(pool *pgxpool.Pool, t sqlstore.Table, commit postgres.SyncCommit, shortcuts bool) *sqlstore.Admin {
	backend := commit.Backend()
	if shortcuts {
		backend.MarkShortcut = postgres.MarkShortcut()
	}

	return sqlstore.NewAdmin(func() (*sql.DB, func() error) {
		db := stdlib.OpenDBFromPool(pool)
		return db, db.Close
	}, backend, t)
}

// Schema returns the statements that create the tables under their default names. Paste
// them into any migration tool. They are those of pginbox.
func Schema() string {
	return postgres.Migrations(sqlstore.DefaultNames(sqlstore.QuoteDouble)).Text()
}

// Migrate creates or upgrades the tables that Open needs. It is safe to call from several processes at
// once, and at every start. It uses only Config.Logger and Config.Table, whose schema must exist.
func Migrate(ctx context.Context, pool *pgxpool.Pool, c Config) error {
	const op = "migrate pgxinbox"
	t, err := c.table()
	if err != nil {
		return driver.ConfigErrorf(op, "%w", err)
	}
	db := stdlib.OpenDBFromPool(pool)
	steps := postgres.Migrations(t)
	steps.Logger = c.Logger
	if err := errors.Join(steps.Run(ctx, db), db.Close()); err != nil {
		return sqlstore.OpenError(op, postgres.Class, fmt.Errorf("create the tables: %w", err))
	}
	return nil
}

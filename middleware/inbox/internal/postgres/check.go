package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// CheckOptions say for whom the tables are checked.
type CheckOptions struct {
	// Package whose Migrate and Schema the errors name.
	Package string
	// Op that errors belong to.
	Op string
	// AllowLossOnCrash accepts a server that can lose commits.
	AllowLossOnCrash bool
	// AllowReadOnly accepts a user that may only read.
	AllowReadOnly bool
	// Logger for operators.
	Logger *slog.Logger
}

// Server is what Check finds out.
type Server struct {
	// Commit is the synchronous_commit for claims; empty means the session's own.
	Commit SyncCommit
	// Isolation is the default of the pool.
	Isolation sql.IsolationLevel
	// Idle is the pool's limit for a silent client.
	Idle Idle
	// TwoPhase is a statement that each transaction must send, so that Citus commits it on all nodes or on none. It is
	// empty on other servers.
	TwoPhase string

	citus bool // the database has the extension
}

// Check reads the server and the live tables, and completes t.
func Check(ctx context.Context, db *sql.DB, t *sqlstore.Table, o CheckOptions) (found Server, err error) {
	if _, err := Migrations(*t).Check(ctx, db, o.Package); err != nil {
		return Server{}, err
	}
	// In one transaction, for poolers that change the server between statements.
	begun, err := sqldb.Postgres.BeginCheck(ctx, db)
	if err != nil {
		return Server{}, err
	}
	defer begun.End(&err)
	tx := begun.Tx
	if found, err = checkServer(ctx, tx, o); err != nil {
		return Server{}, err
	}
	if _, err := live(*t, o).Check(ctx, tx, t, o.Logger); err != nil {
		return Server{}, err
	}
	warnOfFrozenHost(ctx, begun.Conn, o.Logger)
	if found.citus {
		if found.TwoPhase, err = checkCitus(ctx, tx, *t, o); err != nil {
			return Server{}, err
		}
	}
	if t.Schema == "" { // a search_path that somebody left on a pooled connection cannot lead to another table
		var schema string
		if err := tx.QueryRowContext(ctx, `SELECT nspname::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
			WHERE c.oid = to_regclass(`+sqldb.PostgresText(t.Claims)+`)`).Scan(&schema); err != nil {
			return Server{}, err
		}
		*t = t.In(schema, sqlstore.QuoteDouble)
	}
	if o.AllowReadOnly {
		return found, nil
	}
	return found, t.CheckWritable(ctx, tx, sqldb.Postgres)
}

// minVersion is the first one that says whether a collation is deterministic.
const minVersion = 130000

func checkServer(ctx context.Context, tx *sql.Tx, o CheckOptions) (Server, error) {
	var commit SyncCommit
	var version int
	var standby, readOnly, citus bool
	var server, fsync, isolation, byteaOutput string
	var idleMicros int64
	row := tx.QueryRowContext(ctx, `SELECT current_setting('server_version_num')::int, pg_is_in_recovery(),
		current_setting('default_transaction_read_only') = 'on', current_setting('server_encoding'),
		current_setting('fsync'), current_setting('synchronous_commit'),
		current_setting('default_transaction_isolation'), to_regclass('pg_catalog.pg_dist_partition') IS NOT NULL,
		current_setting('bytea_output'), `+Micros("current_setting('"+idle+"')::interval"))
	err := row.Scan(&version, &standby, &readOnly, &server, &fsync, &commit, &isolation, &citus, &byteaOutput, &idleMicros)
	if err != nil {
		return Server{}, err
	}
	var errs []error
	switch {
	case standby:
		return Server{}, &driver.Error{Op: o.Op, Class: driver.Down, Err: errors.New("the server is a standby, which accepts no writes: connect to the primary (target_session_attrs=read-write)")}
	case version < minVersion:
		errs = append(errs, errors.New("the server is older than PostgreSQL 13: upgrade it"))
	case readOnly && !o.AllowReadOnly:
		errs = append(errs, errors.New("default_transaction_read_only is on for this user or database, but an inbox must write: ALTER ROLE ... SET default_transaction_read_only = off"))
	}
	if err := sqldb.CheckBytea(ctx, tx, byteaOutput); errors.Is(err, sqldb.ErrBytea) {
		errs = append(errs, err)
	} else if err != nil {
		return Server{}, err
	}
	if fsync == "off" && !o.AllowLossOnCrash {
		errs = append(errs, advice.Errorf("fsync is off on the server, so a power failure can lose commits "+
			"whose messages were acknowledged: switch it on, or %s", advice.AllowLoss("AllowLossOnCrash")))
	}
	if err := errors.Join(errs...); err != nil {
		return Server{}, driver.ConfigErrorf(o.Op, "%w", err)
	}
	if server != "UTF8" {
		o.Logger.WarnContext(ctx, fmt.Sprintf("the encoding of the database is %s: a message whose key has other characters becomes a dead letter; use a database with ENCODING 'UTF8'", server))
	}
	switch {
	case o.AllowLossOnCrash:
		commit = ""
	case commit == "off", commit == "local": // local would not wait for a synchronous standby
		commit = "on"
	}
	return Server{
		Commit: commit, Isolation: join.ParseLevel(isolation), Idle: Idle(time.Duration(idleMicros) * time.Microsecond),
		citus: citus,
	}, nil
}

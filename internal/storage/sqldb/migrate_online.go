package sqldb

// The table of claims can have many millions of rows, and each handler writes to it. An ordinary CREATE INDEX would stop
// all handlers until it has read them. So an index that a file adds to an Adoptable table is built online: after the other
// steps have committed, and beside the writers. That can take minutes, so no program may need such an index to start.
//
// PostgreSQL's online build waits for all older transactions of the database, and cannot be part of a transaction. A small
// table therefore gets its index with the other steps. SQLite has only the ordinary build.

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"
)

const (
	// smallTable is the size in bytes up to which PostgreSQL builds an index in a few milliseconds.
	smallTable = 1 << 20
	// buildWait limits each wait of PostgreSQL's online build for other transactions. No writer queues behind it.
	buildWait = 30 * time.Second
	// buildPoll is how often Apply looks whether the build of another process has ended.
	buildPoll = 250 * time.Millisecond
)

var errOtherBuild = errors.New("another process is building it")

// asOnline returns the step for an index that is built online. The index may have a longer name, see Migrations.Rename.
func asOnline(step Step, index object) Step {
	step.online = index
	step.Due = func(c Catalog) bool {
		for o := range c.objects {
			if o.table == index.table && o.kind == "index" && strings.HasPrefix(o.name, index.name) {
				return false
			}
		}
		return true
	}
	return step
}

func (step Step) isOnline() bool { return step.online.name != "" }

// inTransaction returns steps as the transaction of a migration takes them.
func (s Migrations) inTransaction(steps []Step) []Step {
	if s.Dialect == MySQL {
		return slices.DeleteFunc(steps, Step.isOnline)
	}

	for i, step := range steps {
		if step.isOnline() && s.Dialect == Postgres {
			steps[i].Run = always(step.Name, s.ifSmall(step)).Run
		}
	}
	return steps
}

// ifSmall returns PostgreSQL's statement that builds an index at once, unless the table is large or the user has made it.
func (s Migrations) ifSmall(step Step) string {
	table := step.online.table
	isSmall := fmt.Sprintf("(SELECT relkind = 'r' AND pg_relation_size(oid) <= %d FROM pg_class WHERE oid = %s)",
		smallTable, s.regclass(table))

	return doIf(isSmall+"\n    AND "+s.isOwn(table), s.qualify(step.SQL))
}

// concurrently returns PostgreSQL's statement for the online build.
func (s Migrations) concurrently(step Step) string {
	return s.qualify(strings.Replace(step.SQL, "CREATE INDEX ", "CREATE INDEX CONCURRENTLY ", 1))
}

func (s Migrations) regclass(table string) string {
	return "to_regclass(" + literal(s.qualify(table)) + ")"
}

// buildForStart builds the online indexes that are due. A service can run without them, so it does not wait for the build
// of another process, and only logs a failure.
func (s Migrations) buildForStart(ctx context.Context, db *sql.DB, state SchemaState) error {
	err := s.buildOnline(ctx, db, state)
	if err != nil && ctx.Err() == nil && !errors.Is(err, errOtherBuild) {
		cmp.Or(s.Logger, slog.Default()).WarnContext(ctx, "an index is missing, which slows down the operators' searches: "+
			"run sekali migrate --apply", "component", s.Component, "err", err)
	}
	return ctx.Err()
}

// buildOrWait returns when the online indexes exist, whichever process builds them.
func (s Migrations) buildOrWait(ctx context.Context, db *sql.DB, state SchemaState) error {
	for {
		err := s.buildOnline(ctx, db, state)
		if !errors.Is(err, errOtherBuild) {
			return err
		}

		select {
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		case <-time.After(buildPoll):
		}
	}
}

// buildOnline follows the other steps. before is the state that the tables had before them.
func (s Migrations) buildOnline(ctx context.Context, db *sql.DB, before SchemaState) error {
	if !slices.ContainsFunc(before.Due, Step.isOnline) {
		return nil
	}
	defer forgetReads(db)

	s.Home = before.home
	state, err := s.Inspect(ctx, db)
	if err != nil {
		return err
	}

	for _, step := range state.Due {
		if !step.isOnline() {
			continue
		}
		if err := s.build(ctx, db, step); err != nil {
			return fmt.Errorf("%s: %w", step.Name, err)
		}
	}
	return nil
}

func (s Migrations) build(ctx context.Context, db *sql.DB, step Step) error {
	if s.Dialect == MySQL {
		return retryLocked(ctx, func(wait time.Duration) error { return s.buildOnMySQL(ctx, db, step, wait) })
	}

	hasSession := Postgres.Direct(ctx, db, "SELECT pg_backend_pid()")
	watched, err := Postgres.Connect(ctx, db)
	if err != nil {
		return err
	}
	defer watched.Release(nil)

	if hasSession { // behind a pooler, the lock and the settings would stay on a connection of other clients
		leave, err := enterPostgresBuild(ctx, watched.Conn)
		if err != nil {
			return err
		}
		defer leave()
	}
	return explainLocked(s.buildOnPostgres(ctx, watched.Conn, step))
}

// enterPostgresBuild keeps other processes from building, because two builds on one table deadlock. It also lifts the
// session's limit for statements.
func enterPostgresBuild(ctx context.Context, conn *sql.Conn) (leave func(), err error) {
	const lock = postgresLock + " + 1"

	var locked bool
	var statements, locks string
	err = conn.QueryRowContext(ctx, "SELECT pg_try_advisory_lock("+lock+"), current_setting('statement_timeout'), "+
		"current_setting('lock_timeout')").Scan(&locked, &statements, &locks)
	if err != nil {
		return nil, err
	}
	if !locked {
		return nil, errOtherBuild
	}

	limit := func(statements, locks string) string {
		return "SELECT set_config('statement_timeout', " + literal(statements) + ", false), " +
			"set_config('lock_timeout', " + literal(locks) + ", false)"
	}
	leave = func() {
		if cleanUp(ctx, conn, limit(statements, locks)+", pg_advisory_unlock("+lock+")") != nil {
			discard(conn)
		}
	}

	if _, err := conn.ExecContext(ctx, limit("0", buildWait.String())); err != nil {
		leave()
		return nil, err
	}
	return leave, nil
}

// buildOnPostgres first drops what a failed build has left: an invalid index, which no query uses. A running build looks
// the same, so it also asks whether there is one, as of a migration tool.
func (s Migrations) buildOnPostgres(ctx context.Context, conn *sql.Conn, step Step) error {
	table := s.regclass(step.online.table)

	var isBuilding bool
	var invalid sql.NullString
	err := conn.QueryRowContext(ctx, `SELECT
		EXISTS (SELECT 1 FROM pg_stat_progress_create_index JOIN pg_locks USING (pid)
			WHERE datname = current_database() AND relation = `+table+`),
		(SELECT min(indexrelid::regclass::text) FROM pg_index JOIN pg_class c ON c.oid = indexrelid
			WHERE indrelid = `+table+` AND NOT indisvalid AND starts_with(relname, `+literal(step.online.name)+`))`,
	).Scan(&isBuilding, &invalid)
	if err != nil {
		return err
	}
	if isBuilding {
		return errOtherBuild
	}

	if invalid.Valid {
		if _, err := conn.ExecContext(ctx, "DROP INDEX CONCURRENTLY IF EXISTS "+invalid.String); err != nil {
			return err
		}
	}
	_, err = conn.ExecContext(ctx, s.concurrently(step))
	return err
}

// buildOnMySQL needs the table for itself only for a moment, at the beginning and at the end. Its lock is not the lock of
// other migrations, which need not wait for it.
func (s Migrations) buildOnMySQL(ctx context.Context, db *sql.DB, step Step, wait time.Duration) error {
	const lock = "CONCAT(" + mysqlLock + ", ' index')"

	watched, err := MySQL.Connect(ctx, db)
	if err != nil {
		return err
	}
	defer watched.Release(nil)
	conn := watched.Conn
	defer discard(conn) // which ends its lock and its setting

	var locked sql.NullBool
	switch err := conn.QueryRowContext(ctx, "SELECT GET_LOCK("+lock+", 0)").Scan(&locked); {
	case ForbidsNamedLocks(err):
	case err != nil:
		return err
	case !locked.Bool:
		return errOtherBuild
	}

	if _, err := conn.ExecContext(ctx, fmt.Sprintf("SET SESSION lock_wait_timeout = %d", max(1, int(wait.Seconds())))); err != nil {
		return err
	}
	_, err = conn.ExecContext(ctx, s.rename(step.SQL)+mysqlOnline)
	if HasCode(err, "1061") { // another process has built it
		return nil
	}
	return MySQL.unconfirmed(err)
}

// mysqlOnline ends a CREATE INDEX. The server then refuses a build that would block writers.
const mysqlOnline = " LOCK = NONE"

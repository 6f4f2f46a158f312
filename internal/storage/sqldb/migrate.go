package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// lockWaits limit how long DDL waits for a table in each attempt, because writers queue behind it.
// They grow, so that a migration also succeeds beside slow handlers.
var lockWaits = []time.Duration{250 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second}

// unlockTimeout limits the return of a lock.
const unlockTimeout = 5 * time.Second

// Run is Apply for a service that starts. If the tables are complete, it is no error that this user cannot record their
// version.
func (s Migrations) Run(ctx context.Context, db *sql.DB) error {
	if s.isKnownCurrent(db) {
		return nil
	}

	before, err := s.applyInTransactions(ctx, db)
	if err == nil {
		return s.buildForStart(ctx, db, before)
	}
	if IsDenied(err) || IsLocked(err) {
		if state, failed := s.inspect(ctx, db, true); failed == nil && state.complete() {
			return nil
		}
	}
	return err
}

// Apply takes the steps that are due. Without any, and without Grants and a Home, it takes no lock. It is safe to call
// from several processes at once, and again after a crash.
func (s Migrations) Apply(ctx context.Context, db *sql.DB) error {
	before, err := s.applyInTransactions(ctx, db)
	if err != nil {
		return err
	}
	return s.buildOrWait(ctx, db, before)
}

// applyInTransactions takes all steps but the online builds. It returns the state that it found.
func (s Migrations) applyInTransactions(ctx context.Context, db *sql.DB) (SchemaState, error) {
	state, err := s.Inspect(ctx, db)
	idle := len(state.Due) == 0 && len(s.Grants) == 0 && s.Home == ""
	if err != nil || idle {
		return state, err
	}
	defer forgetReads(db)

	s.Home = state.home
	// Without the privilege, the steps are denied, and Run accepts complete tables.
	if state.Shadowed > 0 && (s.Home != "" || s.mayCreate(ctx, db)) {
		return state, s.ShadowError()
	}
	if s.Dialect == SQLite {
		if err := makeNewFilePrivate(ctx, db); err != nil {
			return state, err
		}
	}

	return state, retryLocked(ctx, func(wait time.Duration) error { return s.race(ctx, db, wait) })
}

// retryLocked repeats an attempt with each of lockWaits, for as long as it gets no lock on a table.
func retryLocked(ctx context.Context, attempt func(wait time.Duration) error) (err error) {
	for _, wait := range lockWaits {
		if err != nil {
			select { // the writers that waited catch up
			case <-ctx.Done():
				return errors.Join(err, ctx.Err())
			case <-time.After(wait):
			}
		}

		if err = attempt(wait); !IsLocked(err) {
			return err
		}
	}
	return explainLocked(err)
}

func explainLocked(err error) error {
	if !IsLocked(err) {
		return err
	}
	return fmt.Errorf("%w: long transactions use the table; try again after them, or pause the consumers", err)
}

// mayCreate reports whether the user may create tables in PostgreSQL's first schema. In doubt, it may.
func (s Migrations) mayCreate(ctx context.Context, db *sql.DB) (may bool) {
	return s.Dialect.ask(ctx, db, "SELECT has_schema_privilege(current_schema(), 'CREATE')", &may) != nil || may
}

// race repeats an attempt if another process took one of its steps first. On Galera, the lock holds on one node only.
func (s Migrations) race(ctx context.Context, db *sql.DB, wait time.Duration) (err error) {
	for range len(s.Upgrade) + len(s.steps()) + len(s.recordSteps()) + 1 {
		if err = s.attempt(ctx, db, wait); !s.lostRace(ctx, db, err) {
			break
		}
	}
	return err
}

// lostRace reports whether another process's migration can have caused err.
func (s Migrations) lostRace(ctx context.Context, db *sql.DB, err error) bool {
	if HasCode(err, "1317") { // interrupted: by the DDL of another Galera node, and elsewhere only by KILL QUERY
		var galera bool
		return s.Dialect.ask(ctx, db, "SELECT @@wsrep_on", &galera) == nil && galera
	}

	return HasCode(err, "1050", "1060", "1061", "1062") // the table, column, index or row exists already
}

func (s Migrations) attempt(ctx context.Context, db *sql.DB, wait time.Duration) error {
	watched, err := s.Dialect.Connect(ctx, db)
	if err != nil {
		return err
	}
	defer watched.Release(nil)
	conn := watched.Conn

	if s.Dialect.lock != nil {
		defer func() {
			if cleanUp(ctx, conn, s.Dialect.unlock) != nil {
				discard(conn)
			}
		}()
		if err := s.explainWait(ctx, db, func() error { return s.Dialect.lock(ctx, conn, wait) }); err != nil {
			return err
		}
	}

	for _, steps := range s.transactions() {
		if err := s.take(ctx, db, conn, steps, wait); err != nil {
			// SQLite refuses ROLLBACK without a transaction, and its connection may hold the whole database.
			if cleanUp(ctx, conn, "ROLLBACK") != nil && s.Dialect != SQLite {
				discard(conn)
			}
			return err
		}
	}
	return nil
}

// transactions returns the steps of an attempt. The record has its own transaction: its table can belong to another
// part's user. Grants commit with their tables. MySQL cannot do that, but there a user does not see a table before its
// grant, and only the record would tell a running program that the table exists.
func (s Migrations) transactions() [][]Step {
	tables := slices.Concat(s.Upgrade, s.inTransaction(s.steps()), []Step{s.grantStep(s.steps())})
	record := append(s.recordSteps(), s.grantStep(s.recordSteps()))

	if s.Home != "" {
		tables = slices.Insert(tables, 0, always("create the schema", createHome(s.Home)))
		record = append(record, always("mark the schema", markHome(s.Home)))
	}
	return [][]Step{tables, record}
}

// always returns a step for a statement that can be repeated, and that has its final names.
func always(name, statement string) Step {
	run := func(ctx context.Context, conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, statement)
		return err
	}
	return Step{Name: name, Due: func(Catalog) bool { return true }, Run: run}
}

// take runs those steps that are due, in one transaction if DDL is transactional.
func (s Migrations) take(ctx context.Context, db *sql.DB, conn *sql.Conn, steps []Step, wait time.Duration) error {
	begin, setup, _ := strings.Cut(s.Dialect.begin(wait), "; ") // Pgpool-II notices only a BEGIN that comes alone
	_, err := conn.ExecContext(ctx, begin)
	if err == nil && setup != "" {
		err = s.explainWait(ctx, db, func() error {
			_, err := conn.ExecContext(ctx, setup)
			return err
		})
	}
	if err == nil {
		err = s.enterHome(ctx, conn)
	}
	if err != nil {
		return err
	}

	c, err := s.catalog(ctx, conn, false)
	if err != nil {
		return err
	}

	stale := false
	for _, step := range steps {
		if stale {
			if c, err = s.catalog(ctx, conn, false); err != nil {
				return err
			}
			stale = false
		}
		if !step.Due(c) {
			continue
		}

		if err := s.execute(ctx, conn, step); err != nil {
			return fmt.Errorf("%s: %w", step.Name, err)
		}
		if s.Dialect == MySQL { // which commits the step
			if _, err := conn.ExecContext(ctx, begin); err != nil {
				return err
			}
		}
		stale = step.version == 0 // a statement of a file changes only what it creates
	}

	_, err = conn.ExecContext(ctx, "COMMIT")
	return s.Dialect.unconfirmed(err)
}

func (s Migrations) execute(ctx context.Context, conn *sql.Conn, step Step) error {
	if step.Run != nil {
		return step.Run(ctx, conn)
	}

	for _, text := range statements(step.SQL) {
		_, err := conn.ExecContext(ctx, s.rename(text))
		if s.Dialect == MySQL { // which commits each statement that changes a table
			err = s.Dialect.unconfirmed(err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// cleanUp runs a statement, also after ctx has ended.
func cleanUp(ctx context.Context, conn *sql.Conn, text string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), unlockTimeout)
	defer cancel()

	_, err := conn.ExecContext(ctx, text)
	return err
}

// discard closes the connection, which ends its transaction and its locks.
func discard(conn *sql.Conn) { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }

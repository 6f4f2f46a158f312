package join

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A run is READ COMMITTED unless the user declares otherwise. A repository may rely on the stronger default of its
// plain pool, so the first statement that could notice the difference raises the level of the consumer.

// Level is an isolation level.
type Level = sql.IsolationLevel

// Isolation has the levels of a store.
type Isolation struct {
	// Declared is Config.Isolation. sql.LevelDefault means that it is not set.
	Declared Level
	// Pool is the level of BeginTx(ctx, nil) on the plain pool.
	Pool Level
}

// ParseLevel reads a level as PostgreSQL or MySQL shows it. Levels below READ COMMITTED count as that.
func ParseLevel(text string) Level {
	switch lower(text) {
	case "serializable":
		return sql.LevelSerializable
	case "repeatable read", "repeatable-read":
		return sql.LevelRepeatableRead
	}
	return sql.LevelReadCommitted
}

// LevelFor returns the level of the transaction that ctx is about to begin.
func (r *Rules) LevelFor(ctx context.Context, batch bool) Level {
	tx, levels := txn.From(ctx), r.Isolation
	switch {
	case r.Words.Dialect == sqldb.SQLite:
		return sql.LevelSerializable
	case tx != nil && tx.Isolation != sql.LevelDefault:
		return tx.Isolation
	case batch: // with a higher level, batches that wait for each other fail
		return sql.LevelReadCommitted
	case tx != nil && !tx.Repeatable && r.Words.Dialect == sqldb.Postgres: // it cannot be raised later
		return cmp.Or(levels.Declared, max(levels.Pool, sql.LevelReadCommitted))
	}
	return cmp.Or(levels.Declared, sql.LevelReadCommitted)
}

// IsolationName names the level that repositories get, for the log. r is nil unless the store is Ruled.
func (r *Rules) IsolationName() string {
	name := func(level Level) string { return strings.ToUpper(level.String()) }

	switch {
	case r == nil:
		return "the store's own"
	case r.Words.Dialect == sqldb.SQLite:
		return name(sql.LevelSerializable)
	case r.Isolation.Declared != sql.LevelDefault:
		return name(r.Isolation.Declared)
	case r.Words.Dialect == sqldb.Postgres, r.Isolation.Pool == sql.LevelSerializable:
		return name(max(r.Isolation.Pool, sql.LevelReadCommitted)) + " (default)"
	}
	return name(sql.LevelReadCommitted) + " (default)"
}

// Level implements txn.Joined.
func (j *Join) Level() Level { return j.level }

// LocksGaps reports whether the database is MySQL or MariaDB. Above READ COMMITTED, their locks also cover missing rows,
// and at SERIALIZABLE, plain reads lock.
func (r *Rules) LocksGaps() bool { return r.Words.Dialect == sqldb.MySQL }

// ExceededBy reports whether a level is higher than the declared level, and than the pool's default.
func (i Isolation) ExceededBy(level Level) bool { return level > max(i.Declared, i.Pool) }

// ReadCommittedDeclaration returns the code with which a user of this store declares READ COMMITTED.
func (r *Rules) ReadCommittedDeclaration() string {
	prefix, _ := r.spelling()
	return "Isolation: " + prefix + "ReadCommitted"
}

// declaration returns the code that declares at least a level above READ COMMITTED.
func (r *Rules) declaration(level Level) string {
	name := "Serializable"
	if level <= sql.LevelRepeatableRead {
		name = "RepeatableRead"
	}

	prefix, store := r.spelling()
	return "Isolation: " + prefix + name + " in " + store + ".Config"
}

// spelling returns the prefix of the levels' names, and the package of the store.
func (r *Rules) spelling() (prefix, store string) {
	if _, ok := r.Database.(*sql.DB); !ok {
		return "pgx.", "pgxinbox"
	}
	if r.Words.Dialect == sqldb.MySQL {
		return "sql.Level", "mysqlinbox"
	}
	return "sql.Level", "pginbox"
}

// checkLevel refuses a level that a repository names and cannot get. Raising the run for it would be unsafe: its
// snapshot would date from the claim, and so be older than the locks that other repositories take.
func (j *Join) checkLevel(named Level) error {
	available := j.level
	if j.tx.Repeatable {
		available = max(available, cmp.Or(j.rules.Isolation.Declared, j.rules.Isolation.Pool))
	}
	if named > available {
		return fmt.Errorf("BeginTx asks for %s inside a transaction that is %s: set %s, or use InTxAt in place of InTx",
			named, j.level, j.rules.declaration(named))
	}
	return nil
}

// requireLevel returns nil if the run has a level. Otherwise the run is repeated at a higher one, if BeginTx could
// get that, too.
func (j *Join) requireLevel(named Level) error {
	if named <= j.level {
		return nil
	}
	if j.checkLevel(named) != nil {
		return fmt.Errorf("InTxAt asks for %s inside a transaction that is %s: set %s, "+
			"or begin the outer transaction with InTxAt", named, j.level, j.rules.declaration(named))
	}

	// At REPEATABLE READ, the run's snapshot would be older than the one that the caller expects.
	return j.tx.Owner.Raise(cmp.Or(j.rules.Isolation.Declared, sql.LevelSerializable), "InTxAt asks for "+named.String())
}

// checkIsolation raises the level of the run if a statement needs that. t is nil for a statement of the pool.
func (j *Join) checkIsolation(t *Nested, s *statement) error {
	levels := j.rules.Isolation
	if j.level == sql.LevelSerializable || j.tx.Owner == nil || !j.tx.Repeatable && j.tx.Isolation != sql.LevelDefault {
		return nil
	}

	expected := cmp.Or(levels.Declared, levels.Pool)
	if t != nil {
		expected = cmp.Or(t.options.Isolation, expected)
	}

	switch {
	case levels.Declared != sql.LevelDefault:
		if expected > j.level {
			return j.tx.Owner.Raise(levels.Declared, "a repository in a batch needs Config.Isolation")
		}
	case j.postgres() && j.level == sql.LevelRepeatableRead:
		if expected < j.level || s.locks&takesLock != 0 {
			return j.tx.Owner.Raise(sql.LevelSerializable, "a repository needs rows that are newer than its lock")
		}
	case expected == sql.LevelSerializable, j.postgres() && expected > j.level:
		return j.tx.Owner.Raise(levels.Pool, "a repository expects the default level of the pool, "+levels.Pool.String())
	case expected == sql.LevelRepeatableRead:
		// MySQL. At REPEATABLE READ, the run's snapshot would be older than the repository's.
		reason := j.reliesOnRepeatableRead(t, s)
		if reason == "" {
			if locks, err := j.locksInside(s); err != nil {
				return err
			} else if locks {
				reason = "a repository ran a function or trigger with a locking read"
			}
		}
		if reason != "" {
			return j.tx.Owner.Raise(sql.LevelSerializable, reason+", which is weaker at READ COMMITTED than at the pool's default")
		}
	}
	return nil
}

// snapshot is what a transaction has done so far that REPEATABLE READ of InnoDB would protect.
type snapshot struct {
	read  bool     // it has read a table
	swept []string // tables of its UPDATE and DELETE statements, which would lock the gaps that they search
}

// reliesOnRepeatableRead says why a statement needs gap locks or a snapshot, or returns "". t may be nil.
func (j *Join) reliesOnRepeatableRead(t *Nested, s *statement) string {
	switch {
	case s.locksRows:
		return "a repository sent a locking read"
	case s.readsForWrite:
		return "a repository sent a write with a subquery"
	case s.tokens.is(0, "call"):
		return "a repository called a procedure"
	case t == nil:
	case s.effect == reads && s.tokens.has("from"):
		if t.read && !j.readsOwnRow(s) { // an ORM reloads what it has saved
			return "a repository read twice in one transaction"
		}
		t.read = true
	case s.tokens.is(0, "update"), s.tokens.is(0, "delete"):
		t.swept = slices.Compact(append(t.swept, s.changed...))
	case slices.ContainsFunc(s.changed, func(name string) bool { return slices.Contains(t.swept, name) }):
		return "a repository inserted into a table after an UPDATE or DELETE of it"
	}
	return ""
}

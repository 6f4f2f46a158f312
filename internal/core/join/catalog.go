package join

import (
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// hiding lists the objects whose effects the text of a statement does not show: views, functions, and tables whose
// writes reach other tables. A function that may write has a parenthesis after its name. Of PostgreSQL's own functions,
// only those count whose effect a rollback undoes.
var hiding = map[*sqldb.Dialect]string{
	sqldb.Postgres: `SELECT proname || CASE provolatile WHEN 'v' THEN '(' ELSE '' END FROM pg_catalog.pg_proc
		WHERE pronamespace <> 'pg_catalog'::regnamespace OR proname ~ '^(set_config|pg_notify|pg_(try_)?advisory|lo_)'
		UNION SELECT relname FROM pg_catalog.pg_class c WHERE relnamespace <> 'pg_catalog'::regnamespace
		AND (relhasrules OR relhassubclass OR relispartition OR relrowsecurity
			OR c.oid IN (SELECT tgrelid FROM pg_catalog.pg_trigger WHERE NOT tgisinternal)
			OR c.oid IN (SELECT confrelid FROM pg_catalog.pg_constraint WHERE concat(confdeltype, confupdtype) ~ '[cnd]'))`,

	sqldb.MySQL: `SELECT CAST(CONCAT(routine_name, '(') AS BINARY) FROM information_schema.routines WHERE routine_schema = DATABASE()
		UNION ALL SELECT CAST(table_name AS BINARY) FROM information_schema.views WHERE table_schema = DATABASE()
		UNION ALL SELECT CAST(event_object_table AS BINARY) FROM information_schema.triggers WHERE event_object_schema = DATABASE()
		UNION ALL SELECT CAST(referenced_table_name AS BINARY) FROM information_schema.referential_constraints
		WHERE constraint_schema = DATABASE() AND CONCAT(update_rule, delete_rule) REGEXP 'CASCADE|SET'`,

	sqldb.SQLite: `SELECT tbl_name FROM sqlite_master WHERE type IN ('view', 'trigger')
		UNION SELECT k."table" FROM sqlite_master m, pragma_foreign_key_list(m.name) k
		WHERE m.type = 'table' AND (k.on_update || k.on_delete LIKE '%CASCADE%' OR k.on_update || k.on_delete LIKE '%SET%')`,
}

// lookUp asks the server for the objects of hiding. Only a run in which statements meet an open transaction needs
// them. The answer is not kept for the next run, because a migration may come in between.
func (j *Join) lookUp() error {
	if j.hidden != nil {
		return nil
	}

	names, err := j.conn.Strings(hiding[j.rules.Words.Dialect])
	if err != nil {
		return err
	}
	j.hidden = make(map[string]bool, len(names))
	for _, name := range names {
		name = lower(name)
		j.hidden[name], j.hidden[strings.TrimSuffix(name, "(")] = true, true
	}
	return nil
}

// effectOf returns the most that calls of these functions can do.
func (j *Join) effectOf(calls []string) (e effect, err error) {
	if len(calls) == 0 {
		return reads, nil
	}

	err = j.lookUp()
	for _, name := range calls {
		switch {
		case !j.hidden[name+"("]:
		case name == "set_config", name == "pg_notify", strings.Contains(name, "_advisory_"):
			e = changesState
		default:
			return changesData, err
		}
	}
	return e, err
}

// mayRead reports whether a statement can see the changes of an open transaction.
func (j *Join) mayRead(s *statement, t *Nested) (bool, error) {
	if err := j.resolveCalls(); err != nil || t.ended || !t.changes() {
		return false, err
	}
	if t.opaque || s.names(t.tables) {
		return true, nil
	}

	err := j.lookUp()
	for name := range t.tables {
		if j.hidden[name] {
			return true, err
		}
	}
	return s.names(j.hidden), err
}

// lockingObjects are the stored functions of MySQL, and the tables with triggers, whose body has a locking read or is
// hidden from this user.
type lockingObjects struct {
	names map[string]bool
	read  time.Time
}

const findLocking = `SELECT CAST(name AS BINARY) FROM (
	SELECT routine_name AS name, routine_definition AS body FROM information_schema.routines WHERE routine_schema = DATABASE()
	UNION ALL SELECT event_object_table, action_statement FROM information_schema.triggers WHERE event_object_schema = DATABASE()
	) o WHERE body IS NULL OR LOWER(body) REGEXP 'for[[:space:]]+(update|share)|share[[:space:]]+mode'`

// locksInside reports whether a statement runs one of the lockingObjects. Every run needs them, so the answer of the
// server is kept for a minute.
func (j *Join) locksInside(s *statement) (bool, error) {
	if len(s.calls)+len(s.changed) == 0 || j.conn.Failure() != nil {
		return false, nil //nolint:nilerr // the session keeps it
	}

	known := j.rules.locking.Load()
	if known == nil || time.Since(known.read) > time.Minute {
		names, err := j.conn.Strings(findLocking)
		if err != nil {
			return false, err
		}
		known = &lockingObjects{map[string]bool{}, time.Now()}
		for _, name := range names {
			known.names[lower(name)] = true
		}
		j.rules.locking.Store(known)
	}

	locks := func(name string) bool { return known.names[name] }
	return slices.ContainsFunc(s.calls, locks) || slices.ContainsFunc(s.changed, locks), nil
}

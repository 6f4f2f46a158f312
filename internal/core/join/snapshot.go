package join

import (
	"cmp"
	"database/sql"
	"fmt"
	"slices"
)

// Above READ COMMITTED, PostgreSQL shows a transaction no rows of a table that was rewritten, truncated or replaced
// after its snapshot, and reports no error. pg_class is read with the same snapshot, so it still has the old file and
// the old name, while functions such as pg_relation_filenode see the new ones.
const (
	// The age of xmax passes only the rows that a concurrent transaction has changed, which is cheap to test.
	replacedTables = `SELECT relname::text FROM pg_catalog.pg_class WHERE CASE
		WHEN relkind IN ('r', 'p', 'm') AND relpersistence <> 't'
			AND age(xmax) <= (SELECT age(pg_snapshot_xmin(pg_current_snapshot())::xid))
		THEN pg_relation_filenode(oid) IS DISTINCT FROM nullif(relfilenode, 0)
			OR (SELECT name[cardinality(name)] <> relname FROM parse_ident(NULLIF(oid::regclass::text, oid::text)) name) IS NOT FALSE
		END`

	// The locks show the tables behind views, functions, triggers and partitioned tables.
	lockedTables = `SELECT name[cardinality(name)] FROM pg_catalog.pg_locks,
		parse_ident(NULLIF(relation::regclass::text, relation::text)) name
		WHERE pid = pg_backend_pid() AND locktype = 'relation' AND name IS NOT NULL`
)

// CheckSnapshot returns an error if the run has used a table that it could not see. Call it after the handler has
// returned; commits says whether that has succeeded. An error of the check itself fails the transaction.
// j may be nil.
func (j *Join) CheckSnapshot(commits bool) error {
	if j == nil || !j.postgres() || j.level <= sql.LevelReadCommitted {
		return nil
	}

	var stale error
	_ = j.conn.Locked(func() error {
		j.Expire()
		replaced := j.conn.Final(replacedTables, commits)
		if len(replaced) == 0 {
			return nil
		}

		locked := j.conn.Final(lockedTables, commits) // a rollback to a savepoint releases locks, so the texts count, too
		for _, table := range replaced {
			named := slices.ContainsFunc(j.accesses, func(a *Access) bool { return a.Touches(lower(table)) })
			if named || slices.Contains(locked, table) {
				stale = cmp.Or(stale, fmt.Errorf("table %q was rewritten after this transaction had begun, "+
					"so it may have looked empty: run the transaction again", table))
			}
		}
		return nil
	})
	return stale
}

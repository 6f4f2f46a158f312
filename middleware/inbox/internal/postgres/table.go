package postgres

import (
	"fmt"
	"strconv"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// live describes the table of claims.
func live(t sqlstore.Table, o CheckOptions) sqlstore.Live {
	name := sqldb.PostgresText(t.Claims) // with an argument, lib/pq would need a second round trip

	return sqlstore.Live{
		Package: o.Package,
		Faults: `WITH t AS (SELECT oid, relkind, relpersistence, ` + name + ` AS name FROM pg_class WHERE oid = to_regclass(` + name + `))
			SELECT 'is a ' || CASE relkind WHEN 'v' THEN 'view' WHEN 'm' THEN 'materialized view' WHEN 'f' THEN 'foreign table' ELSE 'relation of kind ' || relkind::text END ||
				': claims need a table of their own, set Table to another name' FROM t WHERE relkind NOT IN ('r', 'p')
			UNION ALL SELECT 'is unlogged, so a crash empties it: ALTER TABLE ' || name || ' SET LOGGED' FROM t WHERE relpersistence = 'u'
			UNION ALL SELECT 'is temporary, so it belongs to one connection: create it without TEMP' FROM t WHERE relpersistence = 't'
			UNION ALL SELECT 'has row security for this user, which may hide claims: ALTER TABLE ' || name || ' DISABLE ROW LEVEL SECURITY' FROM t WHERE row_security_active(oid)
			UNION ALL SELECT format('has the trigger %s, which may change or refuse a claim: DROP TRIGGER %I ON %s', tgname, tgname, name) FROM t JOIN pg_trigger ON tgrelid = t.oid WHERE NOT tgisinternal AND tgenabled <> 'D'
			UNION ALL SELECT format('has the rule %s, which may change or refuse a claim: DROP RULE %I ON %s', rulename, rulename, name) FROM t JOIN pg_rewrite ON ev_class = t.oid WHERE rulename <> '_RETURN' AND ev_enabled <> 'D'
			UNION ALL SELECT format('has the child table %s, whose rows its key does not cover: ALTER TABLE %s NO INHERIT %s', inhrelid::regclass, inhrelid::regclass, name) FROM t JOIN pg_inherits ON inhparent = t.oid WHERE relkind = 'r'
			UNION ALL SELECT format('cannot be used by this user: GRANT SELECT ON %s TO %I', name, current_user) FROM t
				WHERE ` + strconv.FormatBool(o.AllowReadOnly) + ` AND NOT has_table_privilege(oid, 'SELECT')`, // CheckWritable checks a writer
		Columns: `SELECT lower(a.attname::text), a.atttypid::regtype::text, CASE WHEN NOT c.collisdeterministic THEN 'nondeterministic' END, CASE WHEN a.atttypmod > 4 THEN a.atttypmod - 4 ELSE 0 END,
				a.attnotnull AND NOT a.atthasdef AND a.attidentity = '', CASE WHEN a.atthasdef THEN 'a default' END
			FROM pg_attribute a LEFT JOIN pg_collation c ON c.oid = a.attcollation WHERE a.attrelid = to_regclass(` + name + `) AND a.attnum > 0 AND NOT a.attisdropped`,
		Keys: `SELECT i.indexrelid::regclass::text, string_agg(coalesce(a.attname::text, 'an expression') || CASE WHEN i.indpred IS NULL THEN '' ELSE ' of some rows' END, ',' ORDER BY a.attname),
				CASE WHEN NOT i.indisvalid THEN 'which is not valid: REINDEX INDEX ' || i.indexrelid::regclass
					WHEN NOT i.indimmediate THEN 'which is deferrable, so it is checked too late: create it again without DEFERRABLE'
					WHEN NOT bool_and(coalesce(c.collisdeterministic, true)) THEN 'which has a nondeterministic collation, so different keys look alike: create it again with COLLATE "C"' END
			FROM pg_index i CROSS JOIN LATERAL unnest(i.indkey::int2[], i.indcollation::oid[]) WITH ORDINALITY k(attnum, coll, n)
			LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.attnum LEFT JOIN pg_collation c ON c.oid = k.coll
			WHERE i.indrelid = to_regclass(` + name + `) AND i.indisunique AND k.n <= i.indnkeyatts GROUP BY i.indexrelid, i.indisvalid, i.indimmediate, i.indpred`,
		Fault: func(c sqlstore.Column) string {
			reason, change := columnFault(c)
			if reason == "" {
				return ""
			}
			return fmt.Sprintf("%s: ALTER TABLE %s ALTER COLUMN %s %s", reason, t.Claims, c.Name, change)
		},
		Fingerprint: "BYTEA",
	}
}

// columnFault returns why a column cannot hold claims, and how ALTER COLUMN changes that.
func columnFault(c sqlstore.Column) (reason, change string) {
	length := int64(driver.MaxKeyBytes)
	switch c.Name {
	case "processed_at":
		switch {
		case c.Type != "timestamp with time zone":
			return "which is another moment in every time zone", "TYPE timestamptz USING processed_at AT TIME ZONE 'UTC'"
		case c.Default == "":
			return "which has no default", "SET DEFAULT CURRENT_TIMESTAMP"
		}
		return "", ""
	case "fingerprint":
		if c.Type != "bytea" {
			return "which does not hold bytes", "TYPE bytea USING NULL"
		}
		return "", ""
	case "consumer_name":
		length = driver.MaxConsumerBytes
	}
	change = fmt.Sprintf(`TYPE varchar(%d) COLLATE "C"`, length)
	switch {
	case c.Type != "character varying" && c.Type != "text", c.Collation != "":
		return "which does not compare byte by byte, so different keys look alike", change
	case c.Length > 0 && c.Length < length:
		return fmt.Sprintf("which holds %d characters, not %d", c.Length, length), change
	}
	return "", ""
}

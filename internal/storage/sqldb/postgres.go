package sqldb

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// postgresLock is the number of the migrations' lock: "sekali", read as bytes.
const postgresLock = "126879430437993"

// Postgres is PostgreSQL. A migration runs all steps in one transaction.
var Postgres = &Dialect{
	Name: "postgres", ForUpdate: " FOR UPDATE", TryForUpdate: " FOR UPDATE SKIP LOCKED",

	networked: true,
	// clock_timestamp is volatile, so no index could find what is due.
	words:  strings.NewReplacer("<= now()", "<= statement_timestamp()", "now()", "clock_timestamp()", "instr(", "strpos("),
	micros: "(EXTRACT(EPOCH FROM %s) * 1000000)::bigint",
	at:     "(TIMESTAMPTZ 'epoch' + (%s)::bigint * INTERVAL '1 microsecond')",
	text:   "convert_to(%s::text, 'UTF8')",
	settings: `SELECT 'SET LOCAL search_path = ' || s.name || '; SET LOCAL client_encoding = ''UTF8''; SET LOCAL jit = off; SET LOCAL synchronous_commit = ' ||
			replace(replace(current_setting('synchronous_commit'), 'off', 'on'), 'local', 'on'),
			s.name || '.', CASE current_setting('fsync') WHEN 'off' THEN 'fsync is off' ELSE '' END,
			to_regclass('our_table') IS NOT NULL, current_setting('bytea_output')
			FROM (SELECT coalesce((SELECT quote_ident(nspname) FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid WHERE c.oid = to_regclass('our_table')), 'public') AS name) s`,

	begin: func(wait time.Duration) string {
		return "BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = 0; SET LOCAL statement_timeout = 0; " +
			fmt.Sprintf("SELECT %s, pg_advisory_xact_lock(%s); SET LOCAL lock_timeout = %d",
				postgresSilence(migrationSilence), postgresLock, wait.Milliseconds())
	},
	lockHolder: `SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND granted AND objsubid = 1
		AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
		AND (classid::bigint << 32) + objid::bigint = ` + postgresLock,
	catalog: func(schema, main, others string, search bool) (string, []any) {
		// With arguments, lib/pq would need a second round trip.
		values := strings.NewReplacer("$1", postgresValue(schema), "$2", postgresValue(main),
			"$3", strconv.FormatBool(search && schema == ""))
		return values.Replace(`WITH t AS (
				SELECT oid, CASE WHEN relname = $2::text::name THEN '' ELSE relname::text END AS name FROM pg_class
				WHERE (relname = $2::text::name OR relname ` + others + `) AND relkind NOT IN ('i', 'I', 'S') AND relnamespace = coalesce(
					(SELECT relnamespace FROM pg_class WHERE $3::boolean AND oid = to_regclass(quote_ident($2::text))),
					(SELECT oid FROM pg_namespace WHERE nspname = coalesce(nullif($1::text, '')::name, current_schema()))))
			SELECT name, 'column', attname::text FROM t JOIN pg_attribute ON attrelid = t.oid WHERE attnum > 0 AND NOT attisdropped
			UNION ALL SELECT name, CASE WHEN indisvalid THEN 'index' ELSE 'invalid index' END, i.relname::text
				FROM t JOIN pg_index ON indrelid = t.oid JOIN pg_class i ON i.oid = indexrelid
			UNION ALL SELECT name, 'denied', '' FROM t WHERE NOT has_table_privilege(oid, 'SELECT')`), nil
	},
	afterRecordTable: ";\nGRANT SELECT ON " + recordTable + " TO PUBLIC",
}

// The bits 1, 2 and 4 of tgtype mean FOR EACH ROW, BEFORE and INSERT.
const postgresColumns = `attname::text,
	(attnotnull OR typnotnull) AND NOT EXISTS (
		SELECT 1 FROM pg_trigger WHERE tgrelid = attrelid AND tgtype & 7 = 7 AND tgenabled <> 'D'),
	atthasdef OR attidentity <> '' OR typdefault IS NOT NULL,
	attgenerated <> '' OR attidentity = 'a',
	(SELECT coalesce(string_agg(p, ','), '') FROM unnest('{select,insert,update,delete}'::text[]) p
		WHERE has_table_privilege(attrelid, p)),
	CASE WHEN atthasdef AND NOT has_sequence_privilege(serial, 'USAGE, UPDATE') THEN serial END
	FROM pg_attribute JOIN pg_type t ON t.oid = atttypid,
		pg_get_serial_sequence(attrelid::regclass::text, attname::text) AS serial
	WHERE attnum > 0 AND NOT attisdropped AND attrelid = `

// PostgresFence is an expression that makes a transaction obey default_transaction_read_only, which fences a former
// primary. lib/pq overrides that setting with BEGIN READ WRITE.
const PostgresFence = "CASE current_setting('default_transaction_read_only') " +
	"WHEN 'on' THEN set_config('transaction_read_only', 'on', true) END"

// PostgresWrite selects PostgresFence, and also makes the server end the transaction if its client sends nothing for idle.
// A shorter limit of the session stays.
func PostgresWrite(idle time.Duration) string {
	return "SELECT " + PostgresFence + ", " + postgresSilence(idle)
}

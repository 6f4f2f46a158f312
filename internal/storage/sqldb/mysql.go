package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// MySQLEpoch is the literal from which times are counted.
const MySQLEpoch = "'1970-01-01 00:00:00'"

// MySQL is also MariaDB. DDL cannot be rolled back there, so each step of a migration commits.
var MySQL = &Dialect{
	Name: "mysql", ForUpdate: " FOR UPDATE", TryForUpdate: " FOR UPDATE NOWAIT", GroupJumps: true,

	networked: true,
	words:     strings.NewReplacer("now()", "UTC_TIMESTAMP(6)"),
	micros:    "TIMESTAMPDIFF(MICROSECOND, " + MySQLEpoch + ", %s)",
	at:        "TIMESTAMPADD(MICROSECOND, %s, " + MySQLEpoch + ")",
	text:      "CAST(%s AS BINARY)",
	settings: "SELECT concat('USE `', replace(DATABASE(), '`', '``'), '`'), concat('`', replace(DATABASE(), '`', '``'), '`.'), CASE WHEN @@GLOBAL.innodb_flush_log_at_trx_commit NOT IN (1, 3) " +
		"THEN 'innodb_flush_log_at_trx_commit is not 1' WHEN @@GLOBAL.log_bin = 1 AND @@GLOBAL.sync_binlog <> 1 THEN 'sync_binlog is not 1' ELSE '' END, " +
		"EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'our_table'), " +
		"@@wait_timeout, @@sql_mode, @@sql_safe_updates = 1, " +
		"@@GLOBAL.log_bin = 1 AND @@sql_log_bin = 1 AND @@binlog_format = 'STATEMENT'",

	begin: func(time.Duration) string { return "START TRANSACTION" },
	lock:  lockMySQL,
	unlock: "SET SESSION lock_wait_timeout = @sekali_lock_wait, SESSION wait_timeout = @sekali_wait, " +
		"@sekali_released = RELEASE_LOCK(" + mysqlLock + ")",
	lockHolder: "SELECT IS_USED_LOCK(" + mysqlLock + ")",
	catalog: func(schema, main, others string, _ bool) (string, []any) {
		// With a constant for the schema, MariaDB opens no table of another one.
		in, args := "DATABASE()", []any{main, main, main}
		if schema != "" {
			in, args = "?", append(args, schema)
		}
		from := func(kind, view string) string {
			return "SELECT CASE WHEN CAST(table_name AS BINARY) = ? OR @@lower_case_table_names <> 0 AND table_name = ? " +
				"THEN '' ELSE table_name END, '" + kind + "', " + kind + "_name FROM information_schema." + view +
				" WHERE (table_name " + others + " OR table_name = ?) AND table_schema = " + in
		}
		return from("column", "columns") + " UNION ALL " + from("index", "statistics"), slices.Concat(args, args)
	},
	afterRecordTable: " ENGINE = InnoDB",
}

// An ENUM has an implicit default. Without strict mode, every type has one.
const mysqlColumns = `LOWER(COLUMN_NAME),
	IS_NULLABLE = 'NO' AND NOT EXISTS (
		SELECT 1 FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = COALESCE(?, DATABASE())
		AND EVENT_OBJECT_TABLE = ? AND EVENT_MANIPULATION = 'INSERT' AND ACTION_TIMING = 'BEFORE'),
	COLUMN_DEFAULT IS NOT NULL OR (EXTRA LIKE '%auto_increment%') IS TRUE OR DATA_TYPE = 'enum'
		OR (@@sql_mode LIKE '%STRICT%') IS NOT TRUE,
	(LENGTH(GENERATION_EXPRESSION) > 0) IS TRUE,
	COALESCE(PRIVILEGES, ''), NULL
	FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = COALESCE(?, DATABASE()) AND TABLE_NAME = ?`

// mysqlLock contains the database, because such locks have one name on the whole server.
const mysqlLock = "CONCAT('sekali ', LEFT(SHA2(COALESCE(DATABASE(), ''), 256), 32))"

// lockMySQL takes a lock of the connection, since DDL ends every transaction. Some clusters refuse such locks, because
// they hold on one node only. Migrations.race then keeps migrations apart, as it does between nodes.
func lockMySQL(ctx context.Context, conn *sql.Conn, wait time.Duration) error {
	limit := fmt.Sprintf("SET @sekali_lock_wait = @@SESSION.lock_wait_timeout, SESSION lock_wait_timeout = %d, "+
		"@sekali_wait = @@SESSION.wait_timeout, SESSION wait_timeout = CAST(LEAST(@@SESSION.wait_timeout, %d) AS UNSIGNED)",
		max(1, int(wait.Seconds())), int(migrationSilence.Seconds()))
	if _, err := conn.ExecContext(ctx, limit); err != nil {
		return err
	}

	var got sql.NullBool
	switch err := conn.QueryRowContext(ctx, "SELECT GET_LOCK("+mysqlLock+", 60)").Scan(&got); {
	case ForbidsNamedLocks(err):
		return nil
	case err != nil:
		return err
	case !got.Bool:
		return errors.New("another process has been migrating for a minute: try again when it is done")
	}
	return nil
}

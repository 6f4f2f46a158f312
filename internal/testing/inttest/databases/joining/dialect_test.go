package joining

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/lib/pq"
)

type dialect int

const (
	postgresDialect dialect = iota
	mysqlDialect
	sqliteDialect
)

// levels returns the defaults of pools to draw from. The first is the server's own.
func (d dialect) levels() []level {
	return [][]level{
		{readCommitted, readCommitted, repeatableRead, serializable},
		{repeatableRead, repeatableRead, readCommitted, serializable},
		{serializable},
	}[d]
}

func (d dialect) schema() []string {
	statements := []string{
		"CREATE TABLE ledger (id int PRIMARY KEY, n bigint NOT NULL)",
		"INSERT INTO ledger VALUES (1, 0), (2, 0)",
		"CREATE TABLE bookings (id int PRIMARY KEY, room int NOT NULL, n bigint NOT NULL)",
		"CREATE INDEX bookings_room ON bookings (room)",
		"CREATE TABLE parents (id int PRIMARY KEY)",
		"INSERT INTO parents VALUES (1)",
	}
	if d != mysqlDialect {
		statements = append(statements, "CREATE TABLE children (id int REFERENCES parents DEFERRABLE INITIALLY DEFERRED)")
	}
	if d == postgresDialect {
		statements = append(statements,
			"CREATE TABLE notes (id int PRIMARY KEY, n bigint NOT NULL)",
			"CREATE TABLE docs (id int PRIMARY KEY, tenant text NOT NULL, n bigint NOT NULL)",
			"INSERT INTO docs VALUES (1, 'a', 0), (2, 'b', 0), (3, 'b', 0)",
			"ALTER TABLE docs ENABLE ROW LEVEL SECURITY",
			"CREATE POLICY tenants ON docs USING (tenant = current_setting('app.tenant', true))",
			"GRANT ALL ON ledger, bookings, parents, children, notes, docs TO PUBLIC",
			"GRANT ALL ON SCHEMA public TO PUBLIC",
			`CREATE FUNCTION enter_tenant(t text) RETURNS void LANGUAGE plpgsql
				AS $$ BEGIN PERFORM set_config('app.tenant', t, true); END $$`,
		)
	}
	return statements
}

// reset restores the tables.
func (d dialect) reset() string {
	const common = "DELETE FROM ledger WHERE id > 2; UPDATE ledger SET n = 0 WHERE n <> 0; DELETE FROM bookings; " +
		"DELETE FROM processed_messages; "
	const constrained = "DELETE FROM children; DELETE FROM parents WHERE id > 1; "
	return []string{
		common + constrained + "DELETE FROM notes; UPDATE docs SET n = 0 WHERE n <> 0",
		"BEGIN; " + common + "COMMIT",
		"BEGIN; " + common + constrained + "COMMIT",
	}[d]
}

// dump returns the number of claims, and what differs from the tables after reset.
func (d dialect) dump() string {
	const common = "SELECT 'claims', 0, count(*) FROM processed_messages " +
		"UNION ALL SELECT 'ledger', id, n FROM ledger WHERE n <> 0 UNION ALL SELECT 'bookings', id, n FROM bookings "
	const constrained = "UNION ALL SELECT 'parents', id, 1 FROM parents WHERE id > 1 UNION ALL SELECT 'children', id, 1 FROM children "
	return []string{
		common + constrained + "UNION ALL SELECT 'notes', id, n FROM notes UNION ALL SELECT 'docs', id, n FROM docs WHERE n <> 0",
		common,
		common + constrained,
	}[d] + " ORDER BY 1, 2"
}

// leftovers describes the state of a connection. It returns an empty text for a clean one.
func (d dialect) leftovers() string {
	return []string{
		`SELECT concat_ws(', ', 'tenant ' || nullif(current_setting('app.tenant', true), ''),
			'time zone ' || nullif(current_setting('TimeZone'), 'UTC'), 'role ' || nullif(current_user, session_user),
			(SELECT 'an advisory lock' FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid() LIMIT 1),
			(SELECT 'a cursor' FROM pg_cursors WHERE name <> '' LIMIT 1),
			CASE WHEN current_setting('transaction_read_only')::bool THEN 'read-only' END)`,
		`SELECT concat_ws(', ', concat('tenant ', @tenant), concat('time zone ', nullif(@@time_zone, @@global.time_zone)),
			IF(IS_USED_LOCK(DATABASE()) = CONNECTION_ID(), 'a named lock', NULL), IF(@@autocommit, NULL, 'no autocommit'))`,
		`SELECT CASE WHEN query_only THEN 'query_only' ELSE '' END FROM pragma_query_only`,
	}[d]
}

// clean removes what programs leave on a connection.
func (d dialect) clean() []string {
	return [][]string{
		{"RESET ROLE; RESET app.tenant; RESET TIME ZONE; CLOSE ALL; DISCARD TEMP; SELECT pg_advisory_unlock_all()"},
		{"SET @tenant = NULL, time_zone = DEFAULT, @released = RELEASE_ALL_LOCKS()", "DROP TEMPORARY TABLE IF EXISTS work"},
		{"PRAGMA query_only = 0", "DROP TABLE IF EXISTS temp.work"},
	}[d]
}

func (d dialect) showSettings() string {
	if d == mysqlDialect {
		return "SELECT concat_ws(' ', @tenant, @@time_zone)"
	}
	return "SELECT concat_ws(' ', nullif(current_setting('app.tenant', true), ''), current_setting('TimeZone'), " +
		"nullif(current_user, session_user))"
}

func (d dialect) sessionSetting(form int, tenant string) (set, reset string) {
	switch {
	case d == mysqlDialect && form == 0:
		return fmt.Sprintf("SET @tenant = '%s'", tenant), "SET @tenant = NULL"
	case d == mysqlDialect:
		return "SET SESSION time_zone = '+07:00'", "SET SESSION time_zone = DEFAULT"
	case form == 0:
		return fmt.Sprintf("SET app.tenant = '%s'", tenant), "RESET app.tenant"
	default:
		return fmt.Sprintf("SELECT set_config('app.tenant', '%s', false)", tenant), "SELECT set_config('app.tenant', '', false)"
	}
}

// readsWithFunctions all return the sum of the ledger.
func (d dialect) readsWithFunctions() []string {
	const cte = "WITH l AS (SELECT n FROM ledger) SELECT coalesce(sum(n), 0) FROM l"
	return [][]string{{
		"SELECT sum(n) FROM ledger WHERE date_trunc('day', now()) <= now()",
		"SELECT sum(n) FROM ledger HAVING json_array_length(json_agg(id)) > 0",
		"SELECT sum(x.n) FROM ledger l, LATERAL (SELECT l.n) x",
		cte,
	}, {
		"SELECT sum(n) FROM ledger WHERE date_format(now(), '%Y') > '2000'",
		"SELECT sum(n) FROM ledger HAVING json_length(json_arrayagg(id)) > 0",
		cte,
	}, {
		"SELECT sum(n) FROM ledger WHERE strftime('%Y', 'now') > '2000'",
		"SELECT sum(n) FROM ledger HAVING json_array_length(json_group_array(id)) > 0",
		cte,
	}}[d]
}

func (d dialect) failingRead() string {
	return []string{"SELECT 1 / (id - 1) FROM parents", "SELECT (SELECT 1 UNION SELECT 2)", "SELECT json('{')"}[d]
}

func (d dialect) lockIsHeld() string {
	if d == mysqlDialect {
		return "SELECT IS_USED_LOCK(DATABASE()) IS NOT NULL"
	}
	return "SELECT (NOT pg_try_advisory_xact_lock(7))::int"
}

// number is the placeholder of a number.
func (d dialect) number() string { return []string{"$1::bigint", "?", "?"}[d] }

// errorKind returns what a repository can learn from an error without reading its text.
func errorKind(err error) string {
	var postgres interface{ SQLState() string }
	var sqlite interface{ Code() int }
	var maria *mysql.MySQLError
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, sql.ErrTxDone), errors.Is(err, pgx.ErrTxClosed):
		return "error: ended" // database/sql returns either for a transaction whose context has ended
	case errors.Is(err, pq.ErrInFailedTransaction), errors.Is(err, pgx.ErrTxCommitRollback):
		return "error: rolled back"
	case strings.HasPrefix(err.Error(), "rolled back, because a statement failed"): // Inbox.DB links neither driver
		return "error: rolled back"
	case errors.As(err, &postgres):
		return "error: " + postgres.SQLState()
	case strings.Contains(err.Error(), "remove ReadOnly"):
		return "error: 1792" // what MySQL answers; on SQLite, the run fails
	case errors.As(err, &maria):
		return fmt.Sprint("error: ", maria.Number)
	case errors.As(err, &sqlite):
		return fmt.Sprint("error: ", sqlite.Code())
	default:
		return "error: " + err.Error()
	}
}

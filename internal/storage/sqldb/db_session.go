package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

const opSession = "check the session"

// checkSession refuses settings under which the statements of a component would fail later.
func checkSession(ctx context.Context, pool *sql.DB, component string) error {
	d, err := detect(ctx, pool)
	if err != nil {
		return err
	}

	switch d {
	case Postgres:
		return checkPostgres(ctx, pool)
	case MySQL:
		return checkMySQL(ctx, pool, component)
	}
	return nil
}

func checkPostgres(ctx context.Context, pool *sql.DB) (err error) {
	tx, err := Postgres.BeginCheck(ctx, pool)
	if err != nil {
		return err
	}
	defer tx.End(&err)

	if err = CheckBytea(ctx, tx.Tx); errors.Is(err, ErrBytea) {
		return driver.ConfigErrorf(opSession, "%w", err)
	}
	return ExplainPooler(err)
}

func checkMySQL(ctx context.Context, pool *sql.DB, component string) error {
	var mode sql.NullString
	var safeUpdates, statementLog bool
	err := MySQL.ask(ctx, pool, "SELECT @@sql_mode, @@sql_safe_updates = 1, "+
		"@@GLOBAL.log_bin = 1 AND @@sql_log_bin = 1 AND @@binlog_format = 'STATEMENT'", &mode, &safeUpdates, &statementLog)
	if err != nil {
		return fmt.Errorf("%s: %w", opSession, err)
	}

	var fault string
	switch {
	case statementLog:
		fault = "binlog_format is STATEMENT, which refuses writes at READ COMMITTED: SET GLOBAL binlog_format = 'ROW'"
	case safeUpdates && component != "calls":
		fault = "sql_safe_updates is on, which refuses some updates and deletes: add sql_safe_updates=0 to the data source name"
	case strings.Contains(mode.String, "EMPTY_STRING_IS_NULL"):
		fault = "empty texts cannot be stored: set sql_mode without EMPTY_STRING_IS_NULL in the data source name"
	case strings.Contains(mode.String, "ORACLE") && component == "dlq":
		fault = "the name of a column is a reserved word: set sql_mode without ORACLE in the data source name"
	default:
		return nil
	}
	return driver.ConfigErrorf(opSession, "%s", fault)
}

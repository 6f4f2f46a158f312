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

// A session has the result of Dialect.settings.
type session struct {
	firstStatement, schema string
	loss                   sql.NullString // MariaDB has a mode in which '' is NULL
	hasTable               bool

	// These are PostgreSQL's.
	byteaOutput string
	sendsTexts  bool

	// These are MySQL's.
	waitTimeout               int
	sqlMode                   sql.NullString
	safeUpdates, statementLog bool
}

// findSession returns the settings for the transactions on a table.
func (d *Dialect) findSession(ctx context.Context, pool *sql.DB, table string) (*session, error) {
	read := func() (*session, error) { return d.readSession(ctx, pool, table) }

	o, shared := d.sharedSnapshot(ctx, pool)
	if !shared.hasTable(table) {
		return read()
	}
	return remember(&o.session, read) // all tables of a snapshot have the same schema
}

func (d *Dialect) readSession(ctx context.Context, pool *sql.DB, table string) (*session, error) {
	s := new(session)
	into := []any{&s.firstStatement, &s.schema, &s.loss, &s.hasTable}
	switch d {
	case Postgres:
		into = append(into, &s.byteaOutput)
	case MySQL:
		into = append(into, &s.waitTimeout, &s.sqlMode, &s.safeUpdates, &s.statementLog)
	}

	if err := d.ask(ctx, pool, strings.ReplaceAll(d.settings, "our_table", table), into...); err != nil {
		return nil, fmt.Errorf("read the settings of the database: %w", err)
	}
	s.sendsTexts = d == Postgres && d.sendsTexts(ctx, pool)

	return s, nil
}

// checkSession refuses settings under which the statements of a component would fail later.
func (d *Dialect) checkSession(ctx context.Context, pool *sql.DB, s *session, component string) error {
	switch {
	case d == Postgres && s.byteaOutput != "hex":
		return s.checkPostgres(ctx, pool)
	case d == MySQL:
		return s.checkMySQL(component)
	}
	return nil
}

func (s *session) checkPostgres(ctx context.Context, pool *sql.DB) (err error) {
	tx, err := Postgres.BeginCheck(ctx, pool)
	if err != nil {
		return err
	}
	defer tx.End(&err)

	if err = CheckBytea(ctx, tx.Tx, s.byteaOutput); errors.Is(err, ErrBytea) {
		return driver.ConfigErrorf(opSession, "%w", err)
	}
	return ExplainPooler(err)
}

func (s *session) checkMySQL(component string) error {
	var fault string
	switch {
	case s.statementLog:
		fault = "binlog_format is STATEMENT, which refuses writes at READ COMMITTED: SET GLOBAL binlog_format = 'ROW'"
	case s.safeUpdates && component != "calls":
		fault = "sql_safe_updates is on, which refuses some updates and deletes: add sql_safe_updates=0 to the data source name"
	case strings.Contains(s.sqlMode.String, "EMPTY_STRING_IS_NULL"):
		fault = "empty texts cannot be stored: set sql_mode without EMPTY_STRING_IS_NULL in the data source name"
	case strings.Contains(s.sqlMode.String, "ORACLE") && component == "dlq":
		fault = "the name of a column is a reserved word: set sql_mode without ORACLE in the data source name"
	default:
		return nil
	}
	return driver.ConfigErrorf(opSession, "%s", fault)
}

package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
)

// Dialect has the SQL that differs between databases. Compare it with Postgres, MySQL and SQLite.
type Dialect struct {
	// Name is "postgres", "mysql" or "sqlite".
	Name string
	// ForUpdate ends a SELECT that locks its rows. TryForUpdate ends one that does not wait: it returns no row, or an
	// error for which IsLocked is true. Both are empty on SQLite.
	ForUpdate, TryForUpdate string
	// GroupJumps: GROUP BY jumps from group to group in an index, instead of reading all of it.
	GroupJumps bool

	// networked: the server can freeze or fail over, and closing a connection loses no data.
	networked bool
	// words replaces what the database writes in another way.
	words *strings.Replacer
	// micros, at and text are the formats of Time, TimeOf and Text.
	micros, at, text string
	// settings is a SELECT of three texts, and of whether our_table exists. The first text begins every transaction:
	// it undoes what others left on a pooled connection. The others are DB.Schema and DB.Loss.
	// The dialect's own fields of a session follow.
	settings string

	// begin opens the transaction of a migration, which other migrations wait for. Its DDL waits so long
	// for a table.
	begin func(wait time.Duration) string
	// lock does that where DDL ends every transaction, and unlock undoes it. Nil: begin is enough.
	lock   func(ctx context.Context, conn *sql.Conn, wait time.Duration) error
	unlock string
	// lockHolder selects the number of the session for which migrations wait. Empty: the database does not show it.
	lockHolder string
	// catalog selects the fields of each object of the main table, which gets the name "", and of the tables
	// whose names meet the condition others.
	catalog func(schema, main, others string, search bool) (query string, args []any)
	// afterRecordTable follows its CREATE TABLE.
	afterRecordTable string
}

var dialects = map[string]*Dialect{Postgres.Name: Postgres, MySQL.Name: MySQL, SQLite.Name: SQLite}

// undetected is for the queries of detect.
var undetected = new(Dialect)

// detect asks the server which database it is, because a driver may be wrapped.
func detect(ctx context.Context, pool *sql.DB) (*Dialect, error) {
	if pool == nil {
		return nil, errors.New("db is nil: open the database first")
	}
	if o := currentOpening(pool).Load(); o != nil {
		return remember(&o.dialect, func() (*Dialect, error) { return askVersion(ctx, pool) })
	}

	return askVersion(ctx, pool)
}

func askVersion(ctx context.Context, pool *sql.DB) (*Dialect, error) {
	var version string
	err := undetected.ask(ctx, pool, "SELECT version()", &version)
	switch {
	case err != nil && undetected.ask(ctx, pool, "SELECT sqlite_version()", &version) == nil:
		return SQLite, nil
	case err != nil:
		return nil, fmt.Errorf("ask the database for its version: %w", err)
	case strings.HasPrefix(version, "PostgreSQL "):
		return Postgres, nil
	}
	return MySQL, nil
}

// String returns Name.
func (d *Dialect) String() string { return d.Name }

// MySQL reports whether the database is MySQL or MariaDB.
func (d *Dialect) MySQL() bool { return d == MySQL }

// HasBytes returns the condition that a binary column contains the argument.
func (d *Dialect) HasBytes(column string) string {
	if d == Postgres {
		return "position(? IN " + column + ") > 0"
	}

	return "instr(" + column + ", ?) > 0"
}

// Time reads a time column in microseconds since 1970, UTC. Scan it with Micros.
func (d *Dialect) Time(column string) string { return fmt.Sprintf(d.micros, column) }

// TimeOf is the reverse of Time: it makes the value of a time column.
func (d *Dialect) TimeOf(micros string) string { return fmt.Sprintf(d.at, micros) }

// Now reads the database's clock as Time reads a column. It also advances inside a transaction.
func (d *Dialect) Now() string { return d.Time(d.words.Replace("now()")) }

// Text reads a text column unchanged, whatever the connection's character set is.
func (d *Dialect) Text(column string) string { return fmt.Sprintf(d.text, column) }

// DeleteByID begins a DELETE whose condition begins with the ids. MySQL reads all rows of a short table
// instead, and then waits for each open transaction that has inserted one.
func (d *Dialect) DeleteByID(table string) string {
	if d == MySQL {
		return "DELETE " + table + " FROM " + table + " FORCE INDEX (PRIMARY) WHERE "
	}
	return "DELETE FROM " + table + " WHERE "
}

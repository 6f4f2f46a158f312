// Package pooler explains the errors that a connection pooler in transaction mode, such as PgBouncer, causes.
package pooler

import (
	"errors"
	"fmt"
)

var errPrepared = errors.New("prepared statements do not stay with their connection, as behind PgBouncer: " +
	"with pgx, add default_query_exec_mode=cache_describe to the URL, or set max_prepared_statements in PgBouncer 1.21 or later")

// serverError is an error of PostgreSQL, in lib/pq and in pgx.
type serverError interface {
	error
	SQLState() string
}

// Caused reports whether a prepared statement was missing on the server, or existed already.
func Caused(err error) bool {
	e, ok := errors.AsType[serverError](err)
	return ok && (e.SQLState() == "26000" || e.SQLState() == "42P05")
}

// Explain adds the fix to an error that a pooler caused, once. It returns other errors as they are.
func Explain(err error) error {
	if !Caused(err) || errors.Is(err, errPrepared) {
		return err
	}
	return fmt.Errorf("%w: %w", errPrepared, err)
}

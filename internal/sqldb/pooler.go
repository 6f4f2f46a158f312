package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

var errPrepared = errors.New("prepared statements do not stay with their connection, as behind PgBouncer: " +
	"with pgx, add default_query_exec_mode=cache_describe to the URL, or set max_prepared_statements in PgBouncer 1.21 or later")

// IsPoolerError reports whether a prepared statement was missing on the server, or existed already.
func IsPoolerError(err error) bool { return HasCode(err, "26000", "42P05") }

// ExplainPooler adds the fix to an error that a pooler caused, once. It returns other errors as they are.
func ExplainPooler(err error) error {
	if !IsPoolerError(err) || errors.Is(err, errPrepared) {
		return err
	}
	return fmt.Errorf("%w: %w", errPrepared, err)
}

// ErrBytea means that the driver cannot read binary columns of PostgreSQL.
var ErrBytea = errors.New("bytea_output is escape, which the driver cannot read in this query mode: " +
	"add bytea_output=hex to the connection string, or ALTER ROLE ... SET bytea_output = hex")

// CheckBytea returns ErrBytea if binary columns cannot be read. The modes of pgx for poolers get them as text,
// and know only the hex format.
func CheckBytea(ctx context.Context, tx *sql.Tx) error {
	var format string
	err := tx.QueryRowContext(ctx, "SELECT current_setting('bytea_output')").Scan(&format)
	if err != nil || format == "hex" {
		return err
	}

	var sample []byte
	if err := tx.QueryRowContext(ctx, "SELECT decode('00ff', 'hex')").Scan(&sample); err != nil {
		return errors.Join(ErrBytea, err)
	}
	return nil
}

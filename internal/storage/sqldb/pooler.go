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

// Direct reports whether the connections of db seem to have sessions of their own. It asks two of them in turns for
// the number of their session: behind a pooler they share one, or change it. A busy pooler can pass by chance, and a
// pool without two free connections fails.
func (d *Dialect) Direct(ctx context.Context, db *sql.DB, sessionQuery string) bool {
	if db.Stats().MaxOpenConnections == 1 {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, ReplyTimeout)
	defer cancel()

	var conns [2]*Conn
	for i := range conns {
		conn, err := d.Connect(ctx, db)
		if err != nil {
			return false
		}
		defer conn.Release(nil)
		conns[i] = conn
	}

	var sessions [2]int64
	for _, i := range []int{0, 0, 1, 0, 1, 1} {
		var now int64
		if conns[i].QueryRowContext(ctx, sessionQuery).Scan(&now) != nil || sessions[i] != 0 && sessions[i] != now {
			return false
		}
		sessions[i] = now
	}
	return sessions[0] != sessions[1]
}

// ErrBytea means that the driver cannot read binary columns of PostgreSQL.
var ErrBytea = errors.New("bytea_output is escape, which the driver cannot read in this query mode: " +
	"add bytea_output=hex to the connection string, or ALTER ROLE ... SET bytea_output = hex")

// CheckBytea returns ErrBytea if binary columns cannot be read. The modes of pgx for poolers get them as text,
// and know only the hex format. format is the transaction's bytea_output.
func CheckBytea(ctx context.Context, tx *sql.Tx, format string) error {
	if format == "hex" {
		return nil
	}

	var sample []byte
	if err := tx.QueryRowContext(ctx, "SELECT decode('00ff', 'hex')").Scan(&sample); err != nil {
		return errors.Join(ErrBytea, err)
	}
	return nil
}

package pooler

import (
	"context"
	"database/sql"
	"errors"
)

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

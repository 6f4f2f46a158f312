package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"testing"
)

// postgresError is an error that PostgreSQL has sent, by its SQLSTATE.
type postgresError string

func (e postgresError) Error() string    { return string(e) }
func (e postgresError) SQLState() string { return string(e) }

func TestOnlyARefusedCommitIsCertainlyRolledBack(t *testing.T) {
	for cause, want := range map[error]bool{
		io.ErrUnexpectedEOF: true, ErrUnresponsive: true, context.Canceled: true,
		postgresError("57P01"): true, postgresError("08P01"): true,
		postgresError("40001"): false, postgresError("23505"): false, sql.ErrTxDone: false,
	} {
		err := Postgres.unconfirmed(cause)
		if errors.Is(err, ErrUnconfirmed) != want || !errors.Is(err, cause) {
			t.Errorf("%v became %v; want unconfirmed: %t", cause, err, want)
		}
	}
}

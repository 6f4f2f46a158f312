package writable

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/failover"
)

// ErrMayBeMissing marks a refused statement whose table may not exist: MySQL gives a user without a privilege the same
// answer in both cases.
var ErrMayBeMissing = errors.New("the table may also be missing")

// Querier is a *sql.DB or a *sql.Tx.
type Querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// CheckHidden is for a table of MySQL that seems to be missing. It returns an error if the table exists, and this user
// has no privilege on it. Only the record of its component's migration can show that, if the user may read it.
func CheckHidden(ctx context.Context, q Querier, component, table string) error {
	var n int
	if err := q.QueryRowContext(ctx, "SELECT count(*) FROM "+table+" WHERE 1 = 0").Scan(&n); !failover.Denied(err) {
		return unlessMissing(err)
	}

	err := q.QueryRowContext(ctx, "SELECT count(*) FROM sekali_schema WHERE component = '"+component+"'").Scan(&n)
	switch {
	case failover.Denied(err):
		return nil
	case err != nil || n == 0:
		return unlessMissing(err)
	}
	return fmt.Errorf("table %s exists, but this user has no privilege on it: GRANT SELECT on it, and for changes also "+
		"INSERT, UPDATE, DELETE", table)
}

func unlessMissing(err error) error {
	if failover.NoTable(err) {
		return nil
	}
	return err
}

package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/failover"
	"github.com/sekali-mq/sekali/internal/writable"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

var _ driver.HeldStore = (*Admin)(nil)

// heldTable belongs to package order, which finds it on the search path. Most databases do not have it.
const heldTable = "sekali_order_held"

// Held implements driver.HeldStore.
func (a *Admin) Held(ctx context.Context, consumer string, keys []string) (held []string, err error) {
	if missed := a.heldMissed.Load(); missed != nil && time.Since(*missed) < time.Minute {
		return nil, nil // a ramp would fill the server's log with errors
	}

	b := a.d.Bind()
	statement := "SELECT DISTINCT " + a.d.Admin.text("message_key") + " FROM " + heldTable +
		" WHERE consumer = " + b.Text(consumer) +
		" AND message_key IN (" + Join(keys, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"

	err = a.read(ctx, "read held messages", func(tx *sql.Tx) error {
		held = nil
		err := Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
			held = append(held, "")
			return rows.Scan(&held[len(held)-1])
		})
		return a.explainHeld(ctx, tx, err)
	})
	if errors.Is(err, errMissing) {
		a.heldMissed.Store(new(time.Now()))
		return nil, nil
	}

	return held, err
}

// errMissing ends a transaction that found an optional table or column to be missing.
var errMissing = errors.New("not migrated")

func (a *Admin) explainHeld(ctx context.Context, tx *sql.Tx, err error) error {
	const grant = "%w: GRANT SELECT ON " + heldTable + " TO this user"
	switch {
	case a.d.Admin.missing(ctx, tx, err, heldTable, ""):
		return errMissing
	case !failover.Denied(err):
		return err
	case a.d.Words.Dialect != writable.Postgres && writable.CheckHidden(ctx, tx, "order", heldTable) == nil:
		return fmt.Errorf(grant+" (%w)", err, writable.ErrMayBeMissing)
	}
	return fmt.Errorf(grant, err)
}

package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Forget implements driver.Admin.
func (a *Admin) Forget(ctx context.Context, c driver.Claim, act driver.Action) (ok bool, err error) {
	err = a.write(ctx, "delete the claim", func(ctx context.Context, tx *sql.Tx) error {
		if act.Version != "" { // only then, because PostgreSQL locks only with the privilege UPDATE
			b := a.d.Bind()
			lock := "SELECT 1 FROM " + a.t.Claims + " WHERE " + claimIs(b, c) + a.d.ForUpdate
			if found, err := exists(ctx, tx, lock, b.Args); err != nil || !found {
				return err
			}
		}
		records, err := a.lookup(ctx, tx, []driver.Claim{c})
		if err != nil {
			return err
		}
		if err := inboxlink.CheckClaim(records[0], act.Version); err != nil {
			return err
		}

		n, err := a.exec(ctx, tx, func(b *sqldb.Binder) string { return "DELETE FROM " + a.t.Claims + " WHERE " + claimIs(b, c) })
		if err != nil || n == 0 {
			return err
		}
		ok = true
		if r := records[0]; r.Found {
			act.Detail = fmt.Sprintf("processed at %s, fingerprint %s", r.ProcessedAt.UTC().Format(time.RFC3339Nano), hex.EncodeToString(r.Fingerprint))
			if r.Split() {
				act.Detail += " (split)"
			}
		}
		return a.record(ctx, tx, act)
	})
	return ok && err == nil, err
}

// Change implements driver.Admin.
func (a *Admin) Change(ctx context.Context, name string, edit driver.EditConsumer) (row driver.Consumer, err error) {
	err = a.write(ctx, "change the consumer's row", func(ctx context.Context, tx *sql.Tx) error {
		row, err = a.edit(ctx, tx, name, edit)
		return err
	})
	return row, err
}

// Rename implements driver.Admin.
func (a *Admin) Rename(ctx context.Context, name string, edit driver.EditConsumer) (moved int64, err error) {
	err = a.writeWithin(ctx, "move the claims", sqldb.NoTimeout, func(ctx context.Context, tx *sql.Tx) error {
		row, err := a.edit(ctx, tx, name, edit)
		if err != nil {
			return err
		}
		if err := a.endRetirement(ctx, tx, row.Name); err != nil {
			return err
		}
		moved, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
			return "UPDATE " + a.t.Claims + " SET " + keepTime + "consumer_name = " + b.Text(row.Name) + " WHERE consumer_name = " + b.Text(name)
		})
		if err == nil {
			err = a.renameResponses(ctx, tx, name, row.Name)
		}
		if also := driver.RenameOf(ctx); also != nil && err == nil {
			err = also(ctx, tx)
		}
		return err
	})
	return moved, err
}

// edit changes a row that it locks, and records the actions.
func (a *Admin) edit(ctx context.Context, tx *sql.Tx, name string, edit driver.EditConsumer) (row driver.Consumer, err error) {
	row, ok, err := a.lock(ctx, tx, name, a.d.ForUpdate)
	if err == nil && !ok {
		err = driver.ErrNotRegistered
	}
	if err != nil {
		return row, err
	}
	now, err := a.clock(ctx, tx)
	if err != nil {
		return row, err
	}
	before := row
	row, actions, err := edit(row, now)
	if err != nil || len(actions) == 0 {
		return row, err
	}
	former, err := formerNames(row)
	if err != nil {
		return row, err
	}
	queue := row.Queue
	if row.Queue == before.Queue { // a pause must not lock out the program that an application has taken over from
		queue = cmp.Or(before.TakenOver, before.StoredTopic, queue)
	}
	_, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
		statement := "UPDATE " + a.t.Consumers + " SET name = " + b.Text(row.Name) + ", queue = " + b.Text(queue) + ", key_rule = " + b.Text(row.KeyRule) +
			", mode = " + b.Text(row.Mode.String()) + ", former_names = " + b.Text(former)
		if row.Paused() {
			statement += ", paused_since = " + a.d.TimeOf(b.Int(row.PausedSince.UnixMicro())) + ", paused_by = " + b.Text(row.PausedBy) + ", paused_why = " + b.Text(row.PausedWhy)
		} else {
			statement += ", paused_since = NULL, paused_by = '', paused_why = ''"
		}
		return statement + " WHERE name = " + b.Text(name)
	})
	if err != nil {
		return row, err
	}
	if row.Horizon, err = a.moveHorizon(ctx, tx, row, row.Horizon); err != nil {
		return row, err
	}
	return row, a.record(ctx, tx, actions...)
}

// lockAsShown locks a consumer's row, and refuses it if it differs from the row that the operator saw.
func (a *Admin) lockAsShown(ctx context.Context, tx *sql.Tx, seen driver.Consumer) error {
	row, ok, err := a.lock(ctx, tx, seen.Name, a.d.ForUpdate)
	if err != nil {
		return err
	}
	if !ok {
		return driver.ErrNotRegistered
	}

	return inboxlink.CheckConsumer(row, inboxlink.ConsumerVersion(seen))
}

// lock locks a consumer's row and reads it. With TryForUpdate, it returns errLocked
// instead of waiting.
func (a *Admin) lock(ctx context.Context, tx *sql.Tx, name, how string) (row driver.Consumer, ok bool, err error) {
	locked := true
	if how != "" {
		b := a.d.Bind()
		statement := "SELECT 1 FROM " + a.t.Consumers + " WHERE name = " + b.Text(name) + how
		locked, err = exists(ctx, tx, statement, b.Args)
		if how == a.d.TryForUpdate && sqldb.IsLocked(err) {
			err = errLocked
		}
		if err != nil {
			return row, false, err
		}
	}
	row, ok, err = a.consumer(ctx, tx, name)
	if err == nil && ok && !locked {
		err = errLocked
	}
	return row, ok, err
}

var errLocked = errors.New("another transaction has locked the consumer's row")

// exists reports whether a SELECT returned a row.
func exists(ctx context.Context, tx *sql.Tx, statement string, args []any) (ok bool, err error) {
	err = Each(ctx, tx, statement, args, func(*sql.Rows) error { ok = true; return nil })
	return ok, err
}

// moveHorizon moves the horizon forward, never back.
func (a *Admin) moveHorizon(ctx context.Context, tx *sql.Tx, row driver.Consumer, to time.Time) (time.Time, error) {
	_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
		return "UPDATE " + a.t.Consumers + " SET horizon = " + a.d.TimeOf(b.Int(to.UnixMicro())) + " WHERE name = " + b.Text(row.Name) +
			" AND " + a.d.Time("horizon") + " < " + b.Int(to.UnixMicro())
	})
	if err != nil {
		return row.Horizon, fmt.Errorf("move the horizon: %w", err)
	}
	if to.Before(row.Horizon) {
		to = row.Horizon
	}
	return to, nil
}

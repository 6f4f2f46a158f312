package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// keyStep is how many keys one statement names. MariaDB turns a list of 1000 into a join.
const keyStep = 500

// PurgeWindow implements driver.Admin. It follows the table's key, so it needs no index on
// the time. It reads young claims, too, so that a step is short if few are old.
func (a *Admin) PurgeWindow(ctx context.Context, w driver.PurgeWindow) (found []driver.PurgeCandidate, err error) {
	b := a.d.Bind()
	statement := "SELECT " + a.d.Text("message_key") + ", CASE WHEN " + a.old(b, w.Cutoff.UnixMicro()) + " THEN 1 ELSE 0 END, " + a.fingerprintOrNull() +
		" FROM " + a.t.Claims + " WHERE consumer_name = " + b.Text(w.Consumer)
	if !w.First {
		statement += " AND message_key > " + b.Text(w.After)
	}
	statement += " ORDER BY message_key LIMIT " + strconv.Itoa(w.Limit)
	err = a.read(ctx, "read the next claims", func(ctx context.Context, tx *sql.Tx) error {
		return Each(ctx, tx, statement, b.Args, func(rows *sql.Rows) error {
			f := driver.PurgeCandidate{Claim: driver.Claim{Consumer: w.Consumer}}
			err := rows.Scan(&f.Claim.Key, &f.Old, &f.Claim.Fingerprint)
			found = append(found, f)
			return err
		})
	})
	return found, err
}

func (a *Admin) fingerprintOrNull() string {
	if a.t.Fingerprint {
		return "fingerprint"
	}
	return "NULL"
}

// old is the condition that a claim is older than the cut-off.
func (a *Admin) old(b *sqldb.Binder, cutoff int64) string {
	latest := a.d.Latest
	if latest == nil {
		latest = a.d.ProcessedAt
	}
	return latest("processed_at") + " < " + b.Int(cutoff)
}

// PurgeStep implements driver.Admin.
func (a *Admin) PurgeStep(ctx context.Context, s driver.PurgeStep) (res driver.PurgeResult, err error) {
	err = a.write(ctx, "delete old claims", func(ctx context.Context, tx *sql.Tx) error {
		res = driver.PurgeResult{}
		row, ok, err := a.lock(ctx, tx, s.Consumer, a.d.TryForUpdate)
		if err == nil && !ok {
			err = driver.ErrNotRegistered
		}
		if err != nil {
			return err
		}
		if res.Busy, err = a.lease(ctx, tx, s); err != nil || res.Busy {
			return err
		}
		if err := a.record(ctx, tx, s.Actions...); err != nil {
			return err
		}
		res.Horizon = row.Horizon
		if len(s.Keys)+len(s.Splits) == 0 {
			return nil
		}
		if res.Horizon, err = a.moveHorizon(ctx, tx, row, s.Cutoff); err != nil {
			return err
		}
		return a.deleteOld(ctx, tx, s, &res)
	})
	if errors.Is(err, errLocked) {
		return driver.PurgeResult{Locked: true}, nil
	}
	return res, err
}

// lease takes the consumer for this run, or reports that another run has it.
func (a *Admin) lease(ctx context.Context, tx *sql.Tx, s driver.PurgeStep) (busy bool, err error) {
	b := a.d.Bind()
	statement := "SELECT 1 FROM " + a.t.Consumers + " WHERE name = " + b.Text(s.Consumer) + " AND purger <> " + b.Text(s.Purger) +
		" AND " + a.d.Time("purger_until") + " > " + a.d.Now()
	busy, err = exists(ctx, tx, statement, b.Args)
	if err != nil || busy {
		return busy, err
	}
	_, err = a.exec(ctx, tx, func(b *sqldb.Binder) string {
		set := "purger = NULL, purger_until = NULL"
		if !s.Last {
			set = "purger = " + b.Text(s.Purger) + ", purger_until = " + a.d.TimeOf(a.d.Now()+" + "+b.Int(s.Lease.Microseconds()))
		}
		return "UPDATE " + a.t.Consumers + " SET " + set + " WHERE name = " + b.Text(s.Consumer)
	})
	return false, err
}

// stillOld is the condition that a claim has one of the keys, and was not made again since it was read.
func (a *Admin) stillOld(b *sqldb.Binder, s driver.PurgeStep, keys []string) string {
	if d := a.d.Pages; s.Pages.Count > 0 {
		return d.Old(b, s.Cutoff) + " AND " + d.Within(b, s.Consumer, s.Pages) + " AND " + d.Among(b, keys)
	}

	return "consumer_name = " + b.Text(s.Consumer) + " AND " + a.d.Among(b, "message_key", keys) +
		" AND " + a.old(b, s.Cutoff.UnixMicro())
}

// deleteOld deletes by the table's key, so that it locks no other claim.
func (a *Admin) deleteOld(ctx context.Context, tx *sql.Tx, s driver.PurgeStep, res *driver.PurgeResult) error {
	perStatement := keyStep
	if s.Pages.Count > 0 { // each statement reads all of the pages
		perStatement = len(s.Keys) + len(s.Splits)
	}

	for _, part := range []struct {
		keys  []string
		split bool
	}{{s.Keys, false}, {s.Splits, true}} {
		for keys := range slices.Chunk(part.keys, perStatement) {
			n, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
				statement := "DELETE FROM " + a.t.Claims + " WHERE " + a.stillOld(b, s, keys)
				switch mark := driver.SplitMark(); {
				case !a.t.Fingerprint:
				case part.split:
					statement += " AND fingerprint = " + b.Bytes(mark)
				default:
					statement += " AND (fingerprint IS NULL OR fingerprint <> " + b.Bytes(mark) + ")"
				}
				return statement
			})
			if err != nil {
				return err
			}
			res.Deleted += n
		}
	}
	return nil
}

package sqlstore

import (
	"context"
	"database/sql"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/keyalias"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// erasedAtOnce limits the claims of one transaction of EraseLanes. A lane such as a region can have millions.
const erasedAtOnce = 500

func laneIs(b *sqldb.Binder, lane string) string {
	return "sekali_lane = " + b.Bytes([]byte(wire.StoredLabel(lane)))
}

// ClaimsOfLane implements sqldb.InboxStore. It reads only the claims that it returns.
func (a *Admin) ClaimsOfLane(ctx context.Context, lane string, limit int) ([]driver.Claim, error) {
	if !a.t.Lanes {
		return nil, nil
	}

	b := a.d.Bind()
	return a.claimsWhere(ctx, laneIs(b, lane)+" ORDER BY processed_at DESC LIMIT "+strconv.Itoa(limit), b.Args)
}

// claimsWhere returns claims with their consumers, keys, lanes and types.
func (a *Admin) claimsWhere(ctx context.Context, where string, args []any) (claims []driver.Claim, err error) {
	query := "SELECT " + a.d.Text("consumer_name") + ", " + a.d.Text("message_key") + ", sekali_lane, sekali_type FROM " +
		a.t.Claims + " WHERE " + where

	err = a.read(ctx, "read the lanes of claims", func(ctx context.Context, tx *sql.Tx) error {
		if a.d.Dialect == sqldb.Postgres { // its statistics may date from a time without lanes
			if _, err := tx.ExecContext(ctx, sqldb.PreferIndexes); err != nil {
				return err
			}
		}

		claims = nil
		return Each(ctx, tx, query, args, func(rows *sql.Rows) error {
			var c driver.Claim
			var kind sql.NullString
			err := rows.Scan(&c.Consumer, &c.Key, &c.Lane, &kind)
			c.Type = kind.String
			claims = append(claims, c)
			return err
		})
	})
	return claims, err
}

// CountLanes implements sqldb.InboxStore.
func (a *Admin) CountLanes(ctx context.Context, lane string, keys []string) (count int64, err error) {
	if !a.t.Lanes {
		return 0, nil
	}

	others, err := a.inOtherLanes(ctx, lane, keys)
	if err != nil {
		return 0, err
	}

	b := a.d.Bind()
	query := "SELECT count(*) FROM " + a.t.Claims + " WHERE " + laneIs(b, lane)
	err = a.read(ctx, "count the claims of a lane", func(ctx context.Context, tx *sql.Tx) error {
		return tx.QueryRowContext(ctx, query, b.Args...).Scan(&count)
	})
	return count + int64(len(others)), err
}

// EraseLanes implements sqldb.InboxStore.
func (a *Admin) EraseLanes(ctx context.Context, lane string, keys []string) (erased int64, err error) {
	if !a.t.Lanes {
		return 0, nil
	}

	others, err := a.inOtherLanes(ctx, lane, keys)
	if err != nil {
		return 0, err
	}
	if erased, err = a.clearLanes(ctx, others); err != nil {
		return erased, err
	}

	for {
		some, err := a.ClaimsOfLane(ctx, lane, erasedAtOnce)
		if err != nil {
			return erased, err
		}

		n, err := a.clearLanes(ctx, some)
		erased += n
		if err != nil || len(some) < erasedAtOnce {
			return erased, err
		}
	}
}

// inOtherLanes returns the claims of the keys that have a lane, but not this one. A key's claim can also be a spare, or
// the claim of a letter that was redriven as a new message.
func (a *Admin) inOtherLanes(ctx context.Context, lane string, keys []string) (claims []driver.Claim, err error) {
	consumers, err := a.ClaimOwners(ctx)
	if err != nil || len(consumers) == 0 {
		return nil, err
	}

	for _, key := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		exact := func(b *sqldb.Binder) string {
			return IsIn(b, "message_key", []string{key, keyalias.Spare(driver.Claim{Key: key}).Key})
		}
		redriven := func(b *sqldb.Binder) string {
			prefix := wire.RedrivePrefix(key)
			return "message_key > " + b.Text(prefix) + " AND message_key < " + b.Text(prefix+"~") // a run's ID follows
		}

		for _, keyIs := range []func(*sqldb.Binder) string{exact, redriven} {
			b := a.d.Bind()
			where := IsIn(b, "consumer_name", consumers) + " AND " + keyIs(b)
			found, err := a.claimsWhere(ctx, where+" AND length(sekali_lane) > 0", b.Args) // IS NOT NULL could use the wrong index
			if err != nil {
				return nil, err
			}
			claims = append(claims, found...)
		}
	}

	stored := wire.StoredLabel(lane)
	return slices.DeleteFunc(claims, func(c driver.Claim) bool { return c.Lane == stored }), nil
}

// clearLanes leaves the time of each claim, which a table of the user may change with each UPDATE.
func (a *Admin) clearLanes(ctx context.Context, claims []driver.Claim) (cleared int64, err error) {
	if len(claims) == 0 {
		return 0, nil
	}

	keysOf := make(map[string][]string)
	for _, c := range claims {
		keysOf[c.Consumer] = append(keysOf[c.Consumer], c.Key)
	}

	err = a.write(ctx, "erase the lanes of claims", func(ctx context.Context, tx *sql.Tx) error {
		for consumer, keys := range keysOf {
			_, err := a.exec(ctx, tx, func(b *sqldb.Binder) string {
				return "UPDATE " + a.t.Claims + " SET sekali_lane = NULL, sekali_type = NULL, processed_at = processed_at" +
					" WHERE consumer_name = " + b.Text(consumer) + " AND " + a.d.Among(b, "message_key", keys)
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return int64(len(claims)), nil
}

package sqldb

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// freezer is a server on which every condition is true. While it is frozen, it neither answers nor connects.
type freezer struct {
	driver.Conn

	frozen atomic.Bool
}

func (f *freezer) wait(ctx context.Context) error {
	if f.frozen.Load() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (f *freezer) Connect(ctx context.Context) (driver.Conn, error) { return f, f.wait(ctx) }
func (f *freezer) Driver() driver.Driver                            { return nil }
func (f *freezer) Close() error                                     { return nil }

func (f *freezer) ExecContext(ctx context.Context, _ string, _ []driver.NamedValue) (driver.Result, error) {
	return driver.RowsAffected(1), f.wait(ctx)
}

func TestAnIdleCheckReportsEachFreezeSoonAndOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &freezer{}
		db := &DB{Dialect: Postgres, pool: sql.OpenDB(server)}
		defer db.pool.Close()

		var check IdleCheck
		for idle := range 2 {
			db.pool.SetMaxIdleConns(idle)
			server.frozen.Store(false)
			if holds, err := check.Confirms(t.Context(), db, "true"); !holds || err != nil {
				t.Fatalf("before the freeze: %t, %v", holds, err)
			}

			server.frozen.Store(true)
			began := time.Now()
			holds, err := check.Confirms(t.Context(), db, "true")
			if took := time.Since(began); holds || !errors.Is(err, ErrUnresponsive) || took > 10*time.Second {
				t.Errorf("with %d idle connections: %t, %v after %s", idle, holds, err, took)
			}
			if holds, err := check.Confirms(t.Context(), db, "true"); holds || err != nil {
				t.Errorf("the second timeout keeps the poller from its transaction: %t, %v", holds, err)
			}
		}
	})
}

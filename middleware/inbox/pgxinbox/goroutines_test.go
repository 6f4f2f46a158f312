package pgxinbox_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestPoolKeepsGoroutinesApart(t *testing.T) {
	b := newBench(t, inbox.Config{LockWait: 200 * time.Millisecond})
	db := pgxinbox.DB(b.pool, inbox.DBConfig{Strict: true})

	for want, other := range map[string]repository{
		"may have read": sending("SELECT count(*) FROM effects"),
		"longer than LockWait": func(ctx context.Context, _ *pgxinbox.Pool) {
			tx, _ := pgxinbox.Tx(ctx)
			tx.Exec(ctx, insert("b"))
		},
	} {
		err := b.handle(want, db, rolledBack(insert("a"), func(ctx context.Context, db *pgxinbox.Pool) {
			var running sync.WaitGroup
			running.Go(func() { other(ctx, db) })
			running.Wait()
		}), nil)

		if got := b.take(); got != "" || err == nil || !strings.Contains(err.Error(), "another goroutine") ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("effects %q and error %v, want none and %q", got, err, want)
		}
	}
}

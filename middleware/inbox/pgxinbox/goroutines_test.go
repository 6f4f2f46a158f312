package pgxinbox_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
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

func TestPoolFailsTheRunThatIgnoresARefusal(t *testing.T) {
	testkit.FullOnly(t)
	b := newBench(t, inbox.Config{})
	err := b.handle("k", pgxinbox.DB(b.pool, inbox.DBConfig{Strict: true}), func(ctx context.Context, db *pgxinbox.Pool) {
		db.Exec(ctx, insert("a"))
		db.Exec(context.Background(), insert("b"))
	}, nil)

	if got := b.take(); got != "" || !errors.Is(err, inbox.ErrNoTransaction) {
		t.Errorf("effects %q and error %v, want none and ErrNoTransaction", got, err)
	}
}

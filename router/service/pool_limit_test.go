package service_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestALimitOnTheJoiningPoolDoesNotStarveTheHolderOfALock(t *testing.T) {
	t.Parallel()
	db := untunedStores["postgres"](t)
	testkit.Exec(t, db.Pool, "CREATE TABLE hot AS SELECT 0 AS n")
	log := new(testkit.Log)
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: log.Logger()})
	app.DB().SetMaxOpenConns(1)
	add := func(ctx context.Context) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE hot SET n = n + 1")
		return err
	}

	var rival errgroup.Group
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		testkit.Must(t, add(ctx))
		rival.Go(func() error { return app.InTx(t.Context(), add) })
		until(t, "the rival waits for the row", func() bool {
			return count(t, db.Pool, "pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'") > 0
		})
		return add(ctx)
	}))
	testkit.Must(t, rival.Wait())
	if log.Count("SetMaxOpenConns was called") != 1 {
		t.Errorf("the log is: %s", log)
	}

	outside, err := app.DB().BeginTx(service.AllowPool(t.Context()), nil)
	testkit.Must(t, err)
	ctx, cancel := context.WithCancel(service.AllowPool(t.Context()))
	time.AfterFunc(100*time.Millisecond, cancel)
	if err := add(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("a second statement outside of a claim has passed the limit: %v", err)
	}
	testkit.Must(t, outside.Commit())
	testkit.Must(t, add(service.AllowPool(t.Context())))
}

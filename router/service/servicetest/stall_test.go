package servicetest_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

func TestACallThatStallsInAnUndisturbedRunPasses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url, charged := provider(t)

	var attempts atomic.Int64
	shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, schema, config, func(app *service.App, _ *sql.DB) http.Handler {
		service.HandleCall(app, charge, paid, func(ctx context.Context, o Order) (Order, error) {
			if n := attempts.Add(1); n == 1 || n == 3 {
				<-ctx.Done()
				return o, fmt.Errorf("attempt %d: %w", n, ctx.Err())
			}
			return o, post(ctx, sendsKeys, url)
		}, calls.Config{Remembers: service.Day}, service.Options{})
		return nil
	}, charged)

	shop.Deliver(t, servicetest.Send(charge, Order{ID: "o-1"}))
	if got := servicetest.Published(shop, paid); len(got) != 1 {
		t.Errorf("answers: %+v", got)
	}
}

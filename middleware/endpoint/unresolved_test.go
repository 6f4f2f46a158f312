package endpoint_test

import (
	"context"
	"database/sql/driver"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/endpoint"
)

func TestAnUnknownCommitOfTheLastAttemptIsNoSuccess(t *testing.T) {
	t.Parallel()
	r, pool, _ := faultyShop(t)
	var requestEnded <-chan struct{}
	admit := func(ctx context.Context) error {
		requestEnded = ctx.Done()
		return nil
	}
	shop := r.serve(endpoint.Config{Admit: admit}, r.created)
	req := request("a", "{}")
	ctx, cancel := context.WithCancelCause(req.Context())
	defer cancel(nil)

	pool.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
		if !strings.Contains(statements, "INTO effects") {
			return tx.Commit()
		}
		cancel(errors.New("the server shuts down")) // no further attempt finds out what happened
		<-requestEnded
		return errors.Join(faultdb.ErrLost, tx.Rollback())
	}})
	wantProblem(t, send(shop, req.WithContext(ctx)), http.StatusServiceUnavailable)
	r.failed("lost")
	r.has(0, 0)
}

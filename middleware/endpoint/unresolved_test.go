package endpoint_test

import (
	"context"
	"database/sql/driver"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
)

func TestAnUnknownCommitOfTheLastAttemptIsNoSuccess(t *testing.T) {
	t.Parallel()
	r, pool, shop := faultyShop(t)
	req := request("a", "{}")
	ctx, cancel := context.WithCancel(req.Context())
	defer cancel()

	pool.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
		if !strings.Contains(statements, "INTO effects") {
			return tx.Commit()
		}
		cancel() // no further attempt finds out what happened
		return errors.Join(faultdb.ErrLost, tx.Rollback())
	}})
	wantProblem(t, send(shop, req.WithContext(ctx)), http.StatusServiceUnavailable)
	r.failed("lost")
	r.has(0, 0)
}

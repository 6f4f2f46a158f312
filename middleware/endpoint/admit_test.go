package endpoint_test

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestARequestThatIsNotAdmittedIsLoggedOnlyInAnOutage(t *testing.T) {
	t.Parallel()
	r, refusal := sqliteRig(t), errors.New("closed")
	shop := r.serve(endpoint.Config{Admit: func(context.Context) error { return refusal }}, r.created)

	wantProblem(t, send(shop, request("a", "{}")), http.StatusServiceUnavailable)
	if r.log.String() != "" {
		t.Errorf("the log is not empty:\n%s", r.log)
	}

	r.failed("")

	refusal = &driver.Error{Op: "read", Class: driver.Down, Err: errors.New("no connection")}
	wantProblem(t, send(shop, request("a", "{}")), http.StatusServiceUnavailable)
	r.logged("no connection")
	r.failed("no connection")
	r.has(0, 0)
}

package endpoint_test

import (
	"net/http"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// faultyShop returns a handler whose database fails where the test says.
func faultyShop(t *testing.T) (*rig, *faultdb.Pool, http.Handler) {
	r := sqliteRig(t)
	pool := faultdb.Open(t, "sqlite", r.source)
	var err error
	r.box, err = testinbox.Inbox(t, "sqlite", pool.DB, inbox.Config{Service: "shop"})
	testkit.Must(t, err)
	r.responses, err = endpoint.Open(t.Context(), pool.DB)
	testkit.Must(t, err)

	r.joined = r.direct
	return r, pool, r.serve(endpoint.Config{Optional: true}, r.created)
}

func TestAfterAnUnknownCommitTheClientGetsTheResponseThatIsStored(t *testing.T) {
	t.Parallel()
	r, pool, shop := faultyShop(t)

	pool.LoseCommit("INTO effects", true)
	want(t, send(shop, request("a", "{}")), http.StatusCreated, "1 alice {}", true)
	pool.LoseCommit("INTO effects", false)
	want(t, send(shop, request("b", "{}")), http.StatusCreated, "3 alice {}", false)
	r.has(2, 2)
}

func TestARequestWithoutAKeyIsNotRepeatedAfterAnUnknownCommit(t *testing.T) {
	t.Parallel()
	r, pool, shop := faultyShop(t)

	pool.LoseCommit("INTO effects", true)
	wantProblem(t, send(shop, request("", "{}")), http.StatusInternalServerError)
	r.has(1, 0)
	r.logged(faultdb.ErrLost.Error())
}

func TestAStoredResponseThatCannotBeReadIsNotGone(t *testing.T) {
	t.Parallel()
	r, pool, shop := faultyShop(t)
	want(t, send(shop, request("a", "{}")), http.StatusCreated, "1 alice {}", false)

	pool.Fail("sekali_responses", faultdb.ErrLost)
	wantProblem(t, send(shop, request("a", "{}")), http.StatusServiceUnavailable)
	r.logged(faultdb.ErrLost.Error())
}

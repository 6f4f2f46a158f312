package ops

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
)

func TestAnUnreadableCallLedgerIsAProblem(t *testing.T) {
	s := newShop(t)
	must(t, calls.Migrate(t.Context(), s.inboxDB))
	ledger, err := calls.Open(t.Context(), s.inboxDB)
	must(t, err)
	s.Databases[0].Calls = ledger
	if h := health.Read(t.Context(), s.System, nil); len(h.Unknown) > 0 {
		t.Fatal(h.Unknown)
	}

	testkit.Exec(t, s.inboxDB, "DROP TABLE sekali_calls")
	has(t, health.Read(t.Context(), s.System, nil).Problems(), "call ledger shop")
}

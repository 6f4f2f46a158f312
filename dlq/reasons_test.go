package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestTheReasonsOfAPlanKeepNamesWithDigits(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.register(inbox.Consumer{Name: "stock2", Queue: "stock.v2", KeyRule: inbox.DefaultKey.String()})
	formerQueue := map[string]any{wire.HeaderConsumer: "stock2", wire.HeaderQueue: "stock.v1"}
	r.store(r.died("order-1", "x", formerQueue), r.died("order-2", "x", formerQueue))

	plan, err := r.letters.Plan(t.Context(), all())
	r.must(err)
	if len(plan.Why) != 1 {
		t.Fatalf("two similar letters have the reasons %v, want one", plan.Why)
	}
	for why := range plan.Why {
		testkit.Says(t, why, `consumer "stock2"`, `queue "stock.v2"`, `queue "stock.v1"`)
	}
}

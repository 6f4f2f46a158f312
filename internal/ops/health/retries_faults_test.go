package health

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestRetriesThatCannotBeReadAreUnknown(t *testing.T) {
	ctx := t.Context()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, dlq.Migrate(ctx, pool.DB))
	testkit.Must(t, outbox.Migrate(ctx, pool.DB))
	letters, err := dlq.Open(ctx, pool.DB, dlq.Config{})
	testkit.Must(t, err)
	events, err := outbox.Open(ctx, pool.DB, outbox.Config{})
	testkit.Must(t, err)

	s := system.New(letters, testkit.Patience)
	s.Databases = []system.Database{system.NewDatabase(system.Stores{Name: "shop", Outbox: events})}
	if h := Read(ctx, s, nil); len(h.Unknown) > 0 {
		t.Fatalf("without a fault, these parts are unknown: %v", h.Unknown)
	}

	pool.Fail("AS retries", faultdb.ErrLost)
	h := Read(ctx, s, nil)

	if !h.Lacks(system.PartOutbox, "shop") {
		t.Errorf("the unknown parts are %v, want the outbox", h.Unknown)
	}
	testkit.Says(t, h.Metrics(), `kind="unreachable"`)
}

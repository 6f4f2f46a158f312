package inbox_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// With synchronous replication, only the COMMIT of a copy proves that the standby has the claim.
func TestACopyIsNoDuplicateUntilItsCommitIsAnswered(t *testing.T) {
	db := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	testkit.Must(t, testinbox.Migrate(t, "sqlite", db.DB))
	box, err := testinbox.Inbox(t, "sqlite", db.DB, inbox.Config{Service: "test"})
	testkit.Must(t, err)
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: "stock"}))

	deliver := func() (inbox.Outcome, error) {
		return box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "k"}, func(context.Context) error { return nil })
	}
	_, err = deliver()
	testkit.Must(t, err)

	db.LoseCommit("processed_messages", false)
	out, err := deliver()
	if e, ok := errors.AsType[*inbox.Error](err); out != inbox.Failed || !ok || e.Class != driver.Down || e.Claimed {
		t.Errorf("%s, %v; want an outage that costs no attempt", out, err)
	}
	if out, err := deliver(); out != inbox.Duplicate {
		t.Errorf("the next copy: %s, %v", out, err)
	}
}

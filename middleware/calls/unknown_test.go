package calls_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// newFaultyRig returns a rig without a courier, whose database fails where the test says.
func newFaultyRig(t *testing.T, driver string) (*rig, *faultdb.Pool) {
	ctx, pool := t.Context(), faultdb.Open(t, driver, testinbox.NewSource(t, driver))
	r := &rig{TB: t, db: pool.DB}
	testkit.Must(t, errors.Join(testinbox.Migrate(t, driver, r.db), outbox.Migrate(ctx, r.db), calls.Migrate(ctx, r.db)))

	var errs [3]error
	r.box, errs[0] = testinbox.Inbox(t, driver, r.db, inbox.Config{Service: "test"})
	r.outbox, errs[1] = outbox.Open(ctx, r.db, outbox.Config{})
	r.ledger, errs[2] = calls.Open(ctx, r.db)
	testkit.Must(t, errors.Join(errs[:]...))
	return r, pool
}

func TestAnUnknownCommitNeitherHidesARequestNorLosesItsAnswer(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		statement string
		committed bool
		requests  int
	}{
		"reservation rolled back": {"INSERT INTO sekali_calls", false, 0},
		"answer rolled back":      {"SET state = 'done'", false, 1},
		"answer committed":        {"SET state = 'done'", true, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, pool := newFaultyRig(t, "sqlite")
			box, requests := r.process(calls.Config{Timeout: time.Hour}), 0

			cut := pool.LoseCommit(test.statement, test.committed)
			_, err := box.Do(t.Context(), inbox.Claim{Consumer: consumer, Key: "1"}, func(ctx context.Context) error {
				requests++
				return r.outbox.Publish(answers, message.NewMessageWithContext(ctx, "label", nil))
			})
			written := testkit.Count(t, r.db, "SELECT count(*) FROM sekali_outbox")
			if !cut() || requests != test.requests || written != requests || (err == nil) != (requests == 1) {
				t.Errorf("%d requests and %d answers, want %d; lost a COMMIT: %t; %v", requests, written, test.requests, cut(), err)
			}
		})
	}
}

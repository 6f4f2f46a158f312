package settle

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// failedCall is a call whose request has failed with this text.
type failedCall string

func (c failedCall) Result() txn.CallResult {
	return txn.CallResult{Failed: true, LastError: string(c)}
}
func (failedCall) ClaimedAt() time.Time        { return time.Time{} }
func (failedCall) Conclude(reason error) error { return reason }

func (failedCall) Instead(Handler) (bool, error) { return false, errors.ErrUnsupported }

// The ledger stores no error texts, so only the next run can pass the cause on to a dead letter.
func TestARunInPlaceGetsTheErrorOfTheLastRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lastErrors []string
		s := newSettler(delays(), nil, nil)
		s.once = func(ctx context.Context, _ *inbox.Claim, _ Message, _ func(context.Context) error) (inbox.Outcome, error) {
			lastErrors = append(lastErrors, txn.AttemptOf(ctx).LastError)
			if len(lastErrors) > 1 {
				return inbox.Processed, nil
			}

			cause := &txn.CallError{Call: failedCall("status 503"), Err: inbox.RetryAfter(errBroken, 0)}
			return inbox.Failed, &inbox.Error{Op: "call", Class: driver.Plain, Claimed: true, Err: cause}
		}

		d := s.one(t.Context(), new(delivered))
		if want := []string{"", "status 503"}; !d.acked || !slices.Equal(lastErrors, want) {
			t.Errorf("the runs got the errors %q, want %q; acknowledged: %t", lastErrors, want, d.acked)
		}
	})
}

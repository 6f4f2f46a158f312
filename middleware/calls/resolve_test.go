package calls_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestACallThatCanStillTakeEffectIsOnlyResolvedAsMade(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		box, claim := r.process(calls.Config{Timeout: time.Minute}), inbox.Claim{Consumer: consumer, Key: "1"}
		_, _ = box.Do(r.Context(), claim, func(context.Context) error { return inbox.Permanent(errors.New("no answer")) })
		before := r.call()

		err := r.ledger.ResolveNotMade(r.Context(), before.ID, note)
		testkit.Says(r, fmt.Sprint(err), "until "+before.Until.Add(time.Second-1).UTC().Format(time.RFC3339))
		if after := r.call(); after.State != "uncertain" || after.CallKey != before.CallKey {
			r.Errorf("the call changed from %+v to %+v", before, after)
		}

		testkit.Must(r, r.ledger.ResolveMade(r.Context(), before.ID, nil, note))
	})
}

package outbox_test

import (
	"context"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnEmptyKeyDeletesNothing(t *testing.T) {
	t.Parallel()
	everywhere(t, func(r *rig) {
		r.handle("ada", func(ctx context.Context) error {
			tx, err := r.outbox.Tx(ctx)
			testkit.Must(r, err)
			testkit.Must(r, tx.PublishAt(time.Now().Add(time.Hour), "", "events", event(ctx, "", "address")))

			if n, err := tx.Cancel(""); err == nil {
				r.Errorf("cancelled %d messages, want a refusal", n)
			}
			return nil
		})

		if n, err := r.outbox.Erase(r.Context(), "", note); err == nil {
			r.Errorf("erased %d messages, want a refusal", n)
		}
		if left, err := r.outbox.Unsent(r.Context(), "ada"); err != nil || len(left) != 1 {
			r.Errorf("%d messages are left, want 1: %v", len(left), err)
		}
	})
}

package calls_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAnEmptyKeyIsNotErased(t *testing.T) {
	t.Parallel()
	everywhere(t, courier.Config{}, func(r *rig) {
		if n, err := private.Of(r.ledger).Erase(r.Context(), "", inbox.Note{Who: "ada", Why: "request"}); err == nil {
			r.Errorf("erased %d answers, want a refusal", n)
		}
	})
}

package trace

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// ConfirmErase follows the operator's answer. Erase deletes by key, so it would also take the messages that have come
// since the plan was shown. ConfirmErase plans again, and refuses if the plan is no longer the same.
func ConfirmErase(ctx context.Context, s *system.System, plan Erased) error {
	now, err := PlanErase(ctx, s, plan.Key)
	if err != nil {
		return err
	}
	if now.String() != plan.String() || !slices.Equal(now.Caused, plan.Caused) {
		return system.Refusef("%w", shown.Changedf("nothing was erased, because the key's messages have changed "+
			"since they were shown. It now has %s: run the command again", now))
	}

	return nil
}

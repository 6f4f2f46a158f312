package procedure

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
)

// catchUp is the step catch-up. It waits until the messages that were deferred during the hold are back in their queues.
// It then waits until the restored consumers and readers, their ordered consumers, have received what was sent to them.
// Otherwise the step gaps would report groups that are only behind. It writes nothing.
//
// If a consumer lacks a message that is in no queue, waiting is useless. catchUp then returns missing at once, without
// an error: later steps release no group, and the step verify reports the problem.
func catchUp(ctx context.Context, s step, in incident, readers []groups.Reader) (missing bool, err error) {
	const risk = "groups that would go on by themselves may be reported"

	var awaited []reconcile.Selection
	for _, d := range in.restored.withConsumers() {
		err := s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) {
			n, err := d.store.Deferred(ctx)
			if err != nil || n == 0 {
				return nil, err
			}
			return advice.Textf("The relay of %s has yet to send %s.", d.Name, advice.Plural(n, "deferred message")), nil
		})
		if err != nil {
			return false, err
		}
		awaited = append(awaited, reconcile.Selection{Database: d.Name})
	}
	for _, reader := range readers {
		awaited = append(awaited, reconcile.Selection{Database: reader.Database, Consumer: reader.Consumer})
	}

	for _, sel := range awaited {
		plans, err := listUnhandled(ctx, in, sel, nil)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(plans, cannotCatchUp) {
			return true, nil
		}
		if err := awaitHandled(ctx, s, plans, hasArrived, risk); err != nil {
			return false, err
		}
	}
	if len(awaited) > 0 {
		s.reachedf("The consumers have caught up.")
	}

	return false, nil
}

// cannotCatchUp reports whether a consumer has missing messages, even if it is only known how many.
func cannotCatchUp(plan *replay.Plan) bool { return plan.Missing+plan.Unnamed > 0 }

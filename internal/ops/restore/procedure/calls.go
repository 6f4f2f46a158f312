package procedure

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// searchCalls is the step calls. A restored database has forgotten its calls of the lost period. If repeated work has
// published a call's message, a search at the provider proves nothing, because the message may have a new reference.
// The call is then uncertain, and its message is a dead letter.
//
// With --stable-reference, the operator declares that a consumer's reference is the same in every run. The step hold has
// recorded that. This step sends those messages again, so that the consumer searches, and calls only if it finds nothing.
// It then discards all waiting dead letters of that consumer whose messages are processed. Without the flag, it does nothing.
//
// A call that stays uncertain is no error here: the step verify reports it. After an error, the next run with the flag
// sends the messages of the calls that are still uncertain.
func searchCalls(ctx context.Context, s step, in incident) error {
	if len(in.config.StableReferences) == 0 {
		return nil
	}
	callers, err := restoredCallers(ctx, in)
	if err != nil {
		return err
	}

	for _, c := range callers {
		if !slices.Contains(in.config.StableReferences, c.Consumer) {
			continue
		}

		plan := replay.EmptyPlan(c)
		search := func(page []*reconcile.Kept) error { return sendAndAwaitSearch(ctx, s, plan, page) }
		if err := eachUncertainRepeat(ctx, c, search); err != nil {
			return err
		}
		closed, err := discardProcessedLetters(ctx, in, c)
		if err != nil {
			return err
		}

		if plan.Replayed() > 0 {
			s.printf(Result, "%s has searched for %s, and %s closed.",
				c.Consumer, advice.Plural(plan.Replayed(), "uncertain call"), advice.Plural(closed, "dead letter"))
		}
	}

	return nil
}

// restoredCallers returns the restored consumers that make calls, and can be compared.
func restoredCallers(ctx context.Context, in incident) ([]*reconcile.Comparison, error) {
	all, err := in.restoredConsumers(ctx)

	return filter(all, func(c *reconcile.Comparison) bool {
		return ledgers.MakesCalls(c.Registration) && c.Site.Calls != nil && c.NotCompared == nil
	}), err
}

// eachUncertainRepeat visits the kept messages of a consumer's uncertain calls, if repeated work has published them.
func eachUncertainRepeat(ctx context.Context, c *reconcile.Comparison, visit func([]*reconcile.Kept) error) error {
	uncertain := make(map[string]bool) // by key
	for call, err := range ledgers.EachCall(ctx, c.Site.Calls, "uncertain") {
		if err != nil {
			return c.Site.Unreachable(system.PartCalls, err)
		}
		if call.Consumer == c.Consumer {
			uncertain[call.Key] = true
		}
	}
	if len(uncertain) == 0 {
		return nil
	}
	if err := c.ReadQueue(ctx); err != nil {
		return err
	}

	return c.Walk(ctx, func(page []*reconcile.Kept) error {
		page = filter(page, func(m *reconcile.Kept) bool {
			return uncertain[m.Key] && m.Message.Metadata[wire.HeaderRepeated] != ""
		})
		if len(page) == 0 {
			return nil
		}
		return visit(page)
	})
}

func sendAndAwaitSearch(ctx context.Context, s step, plan *replay.Plan, page []*reconcile.Kept) error {
	sentAt := plan.Clock()
	if err := plan.SendUnchecked(ctx, page); err != nil {
		return err
	}

	return s.await(ctx, "the calls may stay uncertain", func(ctx context.Context) (advice.Text, error) {
		if err := plan.RefreshClaims(ctx, page); err != nil {
			return nil, plan.Site.Unreachable(system.PartDatabase, err)
		}
		page = slices.DeleteFunc(page, func(m *reconcile.Kept) bool { return searchHasEnded(m, sentAt, plan.Clock()) })
		if len(page) == 0 {
			return nil, nil
		}
		return plan.Lags(ctx, int64(len(page)), 0), nil
	})
}

// searchHasEnded decides whether to stop waiting for a message: it is processed, or it has failed since it was sent, and
// no retry has been due for retryWait.
func searchHasEnded(m *reconcile.Kept, sentAt, now time.Time) bool {
	failedForGood := m.FailedAt.After(sentAt) && m.Due.Before(now.Add(-retryWait))

	return m.State == reconcile.Processed || failedForGood
}

func discardProcessedLetters(ctx context.Context, in incident, c *reconcile.Comparison) (int64, error) {
	processed := dlq.Filter{Consumer: c.Consumer, States: []dlq.State{dlq.Waiting}, Verdicts: []dlq.Verdict{dlq.Processed}}

	var discarded int64
	for _, letters := range in.system.Of(c.Database).Tables() {
		n, err := letters.Discard(ctx, processed, in.config.Note)
		if err != nil {
			return 0, letters.Unreachable(err)
		}
		discarded += n
	}

	return discarded, nil
}

package replay

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Plan is the replay to one consumer.
type Plan struct {
	*reconcile.Comparison

	// Planned is how many messages are to be sent.
	Planned int64

	system         *system.System
	config         Config
	replayed       int64
	risks          [riskKinds]risky
	begun          time.Time // by the consumer's clock
	oldest, newest time.Time // of the planned messages
	lastPlanned    Bounds
}

// Bounds has the highest ID of a kept message for each producer, by the name of its database.
type Bounds map[string]int64

// Include reports whether a message is not newer than the bound of its producer.
func (b Bounds) Include(m *reconcile.Kept) bool { return m.ID <= b[m.Producer().Name] }

// EmptyPlan returns a plan without messages, for SendUnchecked. The consumer must have a subscription.
func EmptyPlan(c *reconcile.Comparison) *Plan { return &Plan{Comparison: c} }

// Replayed returns how many messages were sent.
func (r *Plan) Replayed() int64 { return r.replayed }

// CanSend reports whether the consumer was compared, and can get a replay.
func (r *Plan) CanSend() bool { return r.NotCompared == nil && r.obstacle() == "" }

// IsSafe reports whether a message has no risk of taking effect twice, apart from the risks that Config accepts.
func (r *Plan) IsSafe(m *reconcile.Kept) bool { return r.riskOf(m) == safe }

// SendUnchecked publishes messages to the consumer, and drops their bodies. It checks no risk, and writes no audit record.
func (r *Plan) SendUnchecked(ctx context.Context, msgs []*reconcile.Kept) error {
	_, err := r.publish(ctx, msgs, new(Pace))
	return err
}

// Outstanding counts the planned messages that the consumer has not accounted for, unless over accepts them, or they
// wait behind a failure of their key lane. retrying of these wait for a retry.
func (r *Plan) Outstanding(ctx context.Context, over Filter) (n, retrying int64, err error) {
	if r.Planned == 0 {
		return 0, 0, nil
	}
	if err := r.ReadBlocked(ctx); err != nil {
		return 0, 0, err
	}

	return r.CountRest(ctx, func(m *reconcile.Kept) bool { return r.sends(m) && !r.IsBlocked(m) && !over(r, m) })
}

// Filter is a test for a kept message at the consumer of a plan.
type Filter func(*Plan, *reconcile.Kept) bool

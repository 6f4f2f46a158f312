package letters

// A plan judges every letter, which takes seconds for 50,000, and the run then judges each one again before it sends it.
// If no operator is asked, the plan's numbers decide nothing. The checks only need to know which queues get letters, and
// the oldest letters usually show that.

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// planSample is how many letters CheckUnasked judges at first.
const planSample = 500

// CheckUnasked is Check for a redrive of the Choice that begins without a question. Plan.Looked counts all letters, but
// the Plan's other numbers may count only a sample. It judges all letters if an override needs their verdicts, if
// the sample sends nothing to one of their queues, or if a fault or warning could quote the sample's numbers.
func (c Choice) CheckUnasked(ctx context.Context, s *system.System, config dlq.RedriveConfig) (Preflight, error) {
	overrides := config.AsNew || config.AcceptUnknown || config.TrustKey
	if c.Found <= planSample || overrides || s.Partial() != nil {
		return Check(ctx, s, config)
	}

	config.Filter.VirtualHost = cmp.Or(s.VirtualHost(), config.Filter.VirtualHost) // as in Check
	sample := config
	sample.Filter.Limit = planSample
	plan, err := s.Letters.Plan(ctx, sample)
	if err != nil {
		return Preflight{}, err
	}
	kinds, err := chosenKinds(ctx, s, config.Filter)
	if err != nil {
		return Preflight{}, err
	}

	missesQueue := slices.ContainsFunc(kinds, func(k dlq.Kind) bool { return plan.Queues[k.Queue] == 0 })
	if missesQueue || len(plan.Moves) > 0 {
		return Check(ctx, s, config)
	}

	plan.Looked = c.Found
	p, err := checkPlan(ctx, s, config, plan, nil)
	if err != nil {
		return p, err
	}
	if len(p.Faults) > 0 || p.hasUnregistered() {
		return Check(ctx, s, config)
	}

	return p, nil
}

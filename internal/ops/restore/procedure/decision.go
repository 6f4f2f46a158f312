package procedure

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// awaitDecision is the step decision. A backup that was restored into another database looks like a copy, so its service
// withholds the waiting work. The step waits until the operator has decided about that work. It never decides itself,
// because a drill runs the same command on a real copy. It writes nothing, and prints nothing if no work is withheld.
func awaitDecision(ctx context.Context, s step, in incident) error {
	const risk = "the backup's events, timers and retries run after newer work, or never"

	return s.await(ctx, risk, func(ctx context.Context) (advice.Text, error) { return findUndecided(ctx, in) })
}

// announceDecision tells the operator of the step decision in advance.
func announceDecision(ctx context.Context, s step, in incident) error {
	undecided, err := findUndecided(ctx, in)
	if undecided != nil {
		s.printf(Warning, "The step %s needs your decision. %s", stepDecision, undecided)
	}

	return err
}

// findUndecided describes each database that withholds work. It returns nil if none does.
func findUndecided(ctx context.Context, in incident) (advice.Text, error) {
	var all []advice.Text
	for _, d := range in.system.Databases {
		if d.Link == nil {
			continue
		}

		found, err := environment.Inspect(ctx, d.Link.Outbox)
		if err != nil {
			return nil, d.Unreachable(system.PartOutbox, err)
		}
		if found.NeedsDecision() {
			all = append(all, advice.Textf("%s: %s", d.Name, found.Advice(d.Name)))
		}
	}

	return advice.Join(all, " "), nil
}

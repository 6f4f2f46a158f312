package console

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
)

// urgency puts consumers first that do not run, and of these the ones that no operator has paused. Queues
// with dead letters come next.
func urgency(q ops.Queue) int {
	switch {
	case q.Down() && q.State == dlq.PausedByOperator:
		return 1
	case q.Down():
		return 0
	case q.Dead() > 0:
		return 2
	}
	return 3
}

type queuesPage struct {
	ops.Health

	Kinds      []dlq.Kind
	MoreKinds  int
	Running    []dlq.Run
	Stopped    int // consumers that do not run
	WithBroker bool
}

// queues answers: is anything stopped, what is dying, since when, and why?
func (h *Handler) queues(ctx context.Context, _ *http.Request) (view, error) {
	p := queuesPage{Health: h.system.Health(ctx), WithBroker: h.system.Broker != nil}
	for _, q := range p.Queues {
		p.Kinds = append(p.Kinds, q.Kinds...)
		if q.Down() {
			p.Stopped++
		}
	}

	slices.SortStableFunc(p.Queues, func(x, y ops.Queue) int { return cmp.Compare(urgency(x), urgency(y)) })
	slices.SortStableFunc(p.Kinds, func(x, y dlq.Kind) int { return cmp.Compare(y.Count, x.Count) })
	p.MoreKinds = max(0, len(p.Kinds)-shownKinds)
	p.Kinds = p.Kinds[:len(p.Kinds)-p.MoreKinds]
	if h.system.Lacks(ops.LettersTable) {
		return view{Name: "queues", Title: "Overview", Data: p}, nil
	}

	runs, err := h.letters.Runs(ctx, shownRuns)
	for _, r := range runs {
		if r.State == dlq.Running {
			p.Running = append(p.Running, r)
		}
	}
	return view{Name: "queues", Title: "Overview", Data: p}, err
}

package console

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
)

// workViews are the templates that show stored work. The overview has a copy among its problems.
var workViews = []string{
	"kind", "letter", "letters", "queue", "redrive", "redrives", "key", "outbox", "calls", "replay",
	"retries", "retry", "timers", "timer",
}

// warnOfCopies says on a page of stored work that a database withholds it.
func (h *Handler) warnOfCopies(ctx context.Context, v *view) {
	if !slices.Contains(workViews, v.Name) {
		return
	}

	for _, d := range h.system.Databases {
		if d.Link == nil {
			continue
		}

		limited, cancel := context.WithTimeout(ctx, h.system.Timeout)
		found, _ := environment.Inspect(limited, d.Link.Outbox) // the page reports a database that fails
		cancel()
		if found.NeedsDecision() {
			v.warn(advice.Textf("Work is withheld in %s: %s", d.Name, found.Advice(d.Name)))
		}
	}
}

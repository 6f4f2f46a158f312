package letters

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
)

func TestAQueueRefusesOrDelaysARedrive(t *testing.T) {
	attended, paused := &dlq.Depth{Consumers: 1}, dlq.Status{Consumer: "stock", State: dlq.PausedByOperator}
	for name, c := range map[string]struct {
		target           Target
		ramp             bool
		faults, warnings int
	}{
		"ready":               {Target{Depth: attended}, true, 0, 0},
		"missing":             {Target{Depth: &dlq.Depth{Missing: true}}, false, 1, 0},
		"a dead letter queue": {Target{Depth: attended, itself: true}, false, 1, 0},
		"no consumer":         {Target{Depth: &dlq.Depth{}}, false, 0, 1},
		"no consumer, ramp":   {Target{Depth: &dlq.Depth{}}, true, 1, 0},
		"paused":              {Target{Depth: attended, status: paused}, false, 0, 1},
		"paused, ramp":        {Target{Depth: attended, status: paused}, true, 1, 0},
	} {
		var p Preflight
		if p.check(c.target, c.ramp); len(p.Faults) != c.faults || len(p.Warnings) != c.warnings {
			t.Errorf("%s: faults %q, warnings %q", name, p.Faults, p.Warnings)
		}
	}
}

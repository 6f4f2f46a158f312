package status

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/health"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

func TestStatusShowsNoSampledBacklogOfAnUnreachableBroker(t *testing.T) {
	var q queues.Queue
	q.Backlog.Current, q.Backlog.Waiting = true, 7

	for want, h := range map[string]health.Health{"7": {}, "?": {Unknown: []system.Unknown{{Kind: system.TheBroker}}}} {
		if got := cellsOf(h, q)[2]; got != want {
			t.Errorf("WAITING is %v, want %s", got, want)
		}
	}
}

package health

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestASlowComparisonIsACaveatWithACommand(t *testing.T) {
	s := new(system.System)
	m := &Memory{compared: compare(t.Context(), s, 0), comparing: make(chan struct{})}

	h := Health{keepsSent: true}
	if h.readMissing(t.Context(), s, m); len(h.Unknown) > 0 || len(h.Caveats) != 1 {
		t.Fatalf("unknown are %v, and the caveats %v", h.Unknown, h.Caveats)
	}
	testkit.Says(t, h.Caveats[0].Text.String(), "sekali reconcile")
}

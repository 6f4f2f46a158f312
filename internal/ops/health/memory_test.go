package health

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/system"
)

func TestASlowComparisonIsFollowedByAPause(t *testing.T) {
	var m Memory
	s := new(system.System)
	if first := m.latest(t.Context(), s); !first.at.IsZero() {
		t.Fatal("the first look has waited for the comparison")
	}
	m.Wait(t.Context())

	began := time.Now().Add(-2 * slowEvery)
	m.compared.at = began
	m.latest(t.Context(), s)
	if m.Wait(t.Context()); !m.latest(t.Context(), s).at.Equal(began) {
		t.Error("the next comparison has begun at once")
	}
}

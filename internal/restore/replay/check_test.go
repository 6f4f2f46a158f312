package replay

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

func TestAReplayAsksForAURLOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	for broker, want := range map[string]bool{"": true, "activemq:eu": true, "artemis": false, "kafka": false, "nats": true} {
		r := Plan{Comparison: &reconcile.Comparison{Queue: "orders", Site: &reconcile.Site{Audit: new(recovery.Audit)}}}
		r.Traits = traits.Presume(broker)
		if got := r.obstacle(); !strings.Contains(got, "KeepSent") || strings.Contains(got, "URL") != want {
			t.Errorf("on broker %q: %s", broker, got)
		}
	}
}

package replay

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
)

func TestAReplayAsksForAURLOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	for broker, want := range map[string]bool{"": true, "activemq:eu": true, "artemis": false, "kafka": false, "nats": true} {
		r := Plan{Comparison: &reconcile.Comparison{Queue: "orders", Site: &reconcile.Site{Audit: new(recovery.Audit)}}}
		r.Broker = broker
		r.Traits = traits.Presume(broker)
		if broker == "activemq:eu" { // a service records that, but the broker takes messages beside the table
			r.Traits.DatabaseQueues = true
		}
		if got := r.obstacle(); !strings.Contains(got, "KeepSent") || strings.Contains(got, "URL") != want {
			t.Errorf("on broker %q: %s", broker, got)
		}
	}
}

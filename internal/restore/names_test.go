package restore

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/recovery"
)

func TestAFormerArtemisQueueHasReadItsAddress(t *testing.T) {
	t.Parallel()
	c := comparison{broker: "artemis", queue: "new::stock.new", formerQueues: []string{"/artemis/old::stock.old"}}
	c.Topics = []string{"new"}
	for topic, want := range map[string]bool{"old": true, "topic://old": true, "topic://new": false, "other": false} {
		if got := c.movedFrom(recovery.SentTopic{Topic: topic}); got != want {
			t.Errorf("moved from %s: %v, want %v", topic, got, want)
		}
	}
}

func TestAReplayAsksForAURLOnlyIfThatHelps(t *testing.T) {
	t.Parallel()
	for broker, want := range map[string]bool{"": true, "activemq:eu": true, "artemis": false, "kafka": false, "nats": true} {
		r := replay{comparison: &comparison{queue: "orders", site: &site{audit: new(recovery.Audit)}}}
		r.topology.Broker = broker
		if got := r.obstacle(); !strings.Contains(got, "KeepSent") || strings.Contains(got, "URL") != want {
			t.Errorf("on broker %q: %s", broker, got)
		}
	}
}

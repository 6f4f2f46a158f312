package reconcile

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
)

func TestAFormerArtemisQueueHasReadItsAddress(t *testing.T) {
	t.Parallel()
	c := Comparison{Broker: "artemis", Queue: "new::stock.new", FormerQueues: []string{"/artemis/old::stock.old"}}
	c.Traits = traits.Presume(c.Broker)
	c.Topics = []string{"new"}
	for topic, want := range map[string]bool{"old": true, "topic://old": true, "topic://new": false, "other": false} {
		if got := c.MovedFrom(recovery.SentTopic{Topic: topic}); got != want {
			t.Errorf("moved from %s: %v, want %v", topic, got, want)
		}
	}
}

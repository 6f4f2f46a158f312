package health

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/history"
)

func TestAnUnreadArtemisSubscriptionMayBeDeleted(t *testing.T) {
	t.Parallel()
	for queue, want := range map[string]bool{"orders::stock.orders": true, "orders": false} {
		got := new(Health).repairUnread(history.UnreadQueue{Broker: "artemis", Queue: queue}).String()
		if strings.Contains(got, "If its service is gone") != want {
			t.Errorf("%s: %s", queue, got)
		}
	}
}

package engine

import (
	"testing"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// anycastBroker reads any topic from the queue "orders".
type anycastBroker struct {
	broker.Broker
	broker.Counter

	asked bool
}

func (*anycastBroker) Queue(string) string { return "orders" }

func (b *anycastBroker) Ready() error {
	b.asked = true
	return broker.ErrClosed
}

func TestOnlyTheQueueOfASubscriptionIsCheckedForDeletion(t *testing.T) {
	t.Parallel()
	for topic, want := range map[string]bool{"orders": false, "queue://orders": false, "events": true} {
		b := new(anycastBroker)
		(&Engine{Broker: b}).reportDeleted(t.Context(), &consumer{Topic: topic, queue: "orders"})
		if b.asked != want {
			t.Errorf("%s: checked is %v, want %v", topic, b.asked, want)
		}
	}
}

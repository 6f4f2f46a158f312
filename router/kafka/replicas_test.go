package kafka_test

import (
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/kafka"
)

// The relay deletes a confirmed row. If only the leader had the record, a failover would lose it.
func TestAConfirmNeedsAllInSyncReplicas(t *testing.T) {
	t.Parallel()
	const allInSync = -1

	var acks atomic.Int32
	cluster, url := fakeWith(t, "orders")
	cluster.ControlKey(kmsg.Produce.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		acks.Store(int32(r.(*kmsg.ProduceRequest).Acks))
		return nil, nil, false
	})

	wantResult(t, producerAt(t, url, kafka.Config{}), "orders", keyedEvent("k", "1"), broker.Confirmed)

	if got := acks.Load(); got != allInSync {
		t.Errorf("the producer sent acks=%d, want %d", got, allInSync)
	}
}

package replay_test

import (
	"context"
	"errors"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/broker"
)

func TestMessagesBehindARetryAreNotMissing(t *testing.T) {
	server := memorybroker.New(memorybroker.Faults{Groups: true})
	r := newRig(t, "sqlite", func(*testing.T) connect {
		return func(service string) broker.Broker { return server.Connect(service) }
	})
	r.topic.Group = func(order string) string { return max(order, "order-00002") }
	r.start().setFail(func(_ context.Context, order string) error {
		return map[string]error{"order-00001": errors.New("later")}[order]
	})
	r.place(2)
	r.stock.await("SELECT count(*) FROM sekali_queued", 2)
	lost := r.process(1)
	r.lose(lost...)
	r.pass(long)
	r.process(1)
	r.pass(long)

	r.lists(lost, 2)
}

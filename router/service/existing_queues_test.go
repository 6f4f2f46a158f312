package service_test

import (
	"context"
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

// It follows docs/guides/rabbitmq.md. The bodies of one order are equal, so only the routing key tells its events apart.
func TestAQueueWithTwoRoutingKeysHasAHandlerForEach(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.config.NoDeclare = true
	testkit.Declare(t, s.raw, nil, "stock")

	app := s.open()
	options := service.Options{Key: "join(header:amqp-routing-key, json:/order)", Lane: "json:/order"}
	for i, key := range []string{"order.placed", "order.paid"} {
		testkit.Must(t, s.raw.QueueBind("stock", key, "amq.direct", false, nil))
		topic := service.Topic[orderEvent]{Name: "stock", Type: key, TypeFrom: "header:amqp-routing-key"}
		service.Handle(app, topic, func(ctx context.Context, e orderEvent) error {
			return s.book(ctx, orderEvent{e.Order, i + 1})
		}, options)
	}
	start(t, app)
	send := func(key, order string) {
		s.publish("amq.direct", key, amqp.Publishing{Body: fmt.Appendf(nil, `{"order":%q}`, order)})
	}

	s.failing.Store(orderEvent{"a", 1}, nil)
	send("order.placed", "a")
	send("order.paid", "a")
	s.await(2, "sekali_queued")
	s.repair()
	s.wantEffects("a1 a2")

	send("order.placed", "a") // a duplicate
	send("order.placed", "b")
	send("order.paid", "b")
	s.wantEffects("a1 a2 b1 b2")
	s.wantQueues("stock")
}

func TestASettingOfWatermillNamesWhatKeepsTheOrderHere(t *testing.T) {
	t.Parallel()
	_, err := service.Open(t.Context(), sqlite(t), service.InProcess, service.Config{Name: "shop", Migrate: true, Lane: service.NoLane})
	testkit.Says(t, fmt.Sprint(err), "only to service.Watermill", "Options.Lane", "Topic.RecordKey")
}

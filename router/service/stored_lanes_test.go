package service_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAHeldLaneOnRabbitMQWaitsUntilItsLetterIsDone(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.config.Router.Stack.Delays = []time.Duration{time.Millisecond}
	app, _ := s.start(byOrder)

	s.failing.Store(orderEvent{"a", 1}, nil)
	s.send(orderEvent{"a", 1}, orderEvent{"a", 2})
	s.await(1, "sekali_queued WHERE held_for IS NOT NULL")

	s.send(orderEvent{"a", 3}, orderEvent{"b", 1})
	s.wantEffects("b1")
	s.await(2, "sekali_queued WHERE held_for IS NULL")

	n, err := app.Letters().Discard(t.Context(), dlq.Filter{Key: "a1"}, byAda)
	if n != 1 || err != nil {
		t.Fatalf("%d letters are discarded: %v", n, err)
	}
	s.wantEffects("b1 a2 a3")
	s.wantQueues("orders", "orders.dlq")
}

// onRouter returns a service whose Watermill handler has a lane for each order.
func (s *storedShop) onRouter(kind string) *service.App {
	config := s.config
	config.Handlers = map[string]service.HandlerConfig{"book": {Options: byOrder}}
	app := open(s.T, pginbox.Database(s.db, pginbox.Config{}), service.Watermill, config)
	r, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(s, err)

	r.AddConsumerHandler("book", orderEvents.Name, amqpSubscriber(s.T, kind, s.broker, "shop", nil), func(msg *message.Message) error {
		var e orderEvent
		testkit.Must(s, json.Unmarshal(msg.Payload, &e))
		return s.book(msg.Context(), e)
	})

	return app
}

func TestAWatermillHandlerKeepsItsLanesWhileInstancesTakeTurns(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	send := func(events ...orderEvent) {
		for _, e := range events {
			s.publish(orderEvents.Name, "", amqp.Publishing{
				Headers: amqp.Table{"_watermill_message_uuid": fmt.Sprint(e.Order, e.N)},
				Body:    fmt.Appendf(nil, `{"order":%q,"n":%d}`, e.Order, e.N),
			})
		}
	}

	stopFirst := start(t, s.onRouter("sekaliamqp"))
	start(t, s.onRouter("sekaliamqp"))
	q, err := s.raw.QueueDeclarePassive("orders_shop", true, false, false, false, nil)
	if q.Consumers != 1 || err != nil {
		t.Fatalf("%d instances consume: %v", q.Consumers, err)
	}

	s.failing.Store(orderEvent{"a", 1}, nil)
	send(orderEvent{"a", 1}, orderEvent{"a", 2}, orderEvent{"b", 1})
	s.wantEffects("b1")
	stopFirst()
	send(orderEvent{"a", 3}, orderEvent{"b", 2})
	s.wantEffects("b1 b2")
	s.await(3, "sekali_queued")

	s.repair()
	s.wantEffects("b1 b2 a1 a2 a3")
}

func TestLaneIsRefusedOnTheStockSubscriber(t *testing.T) {
	t.Parallel()
	err := newStoredShop(t).onRouter("stock").Start(t.Context())
	if err == nil || !strings.Contains(err.Error(), "use sekaliamqp.NewSubscriber") {
		t.Errorf("got %v", err)
	}
}

package sekaliamqp_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAHandlerOnAPlainRouterCannotPublishBeforeItsCommit(t *testing.T) {
	s := newShop(t)
	s.declare("orders", "reserved")
	app := s.service(service.Config{}) // for its inbox
	idempotent, err := stack.NewIdempotent(app.Inbox(), middleware.Config{Consumer: "stock"})
	s.must(err)
	publisher := open(s, sekaliamqp.NewPublisher)

	results := make(chan error, 1)
	var runs atomic.Int64
	router := message.NewDefaultRouter(watermill.NopLogger{})
	router.AddMiddleware(idempotent.Middleware)
	router.AddConsumerHandler("stock", "orders", open(s, sekaliamqp.NewSubscriber), func(msg *message.Message) error {
		if runs.Add(1) > 1 {
			return nil
		}
		results <- publisher.Publish("reserved", numbered(msg.Context(), 1)...)
		return nil // as a handler that only logs the error
	})
	testkit.Run(t, router.Run, nil)
	s.send("orders", 1)

	testkit.Says(t, fmt.Sprint(receive(s, results)), "outbox")
	testkit.Until(t, "the message is processed", func() bool { return s.rows("processed_messages") == 1 })
	if runs.Load() != 2 {
		t.Error("the run was committed without its event")
	}
	s.awaitDepth("reserved", 0)
}

func TestAdaptedPublishersSendNothingFromInsideATransaction(t *testing.T) {
	s := newShop(t)
	s.declare("reserved")
	app := s.service(service.Config{})
	publisher := open(s, sekaliamqp.NewPublisher)

	for name, adapter := range map[string]broker.Publisher{"Trust": middleware.Trust(publisher), "pubsub": s.adapted(publisher)} {
		err := app.InTx(t.Context(), func(ctx context.Context) error {
			return adapter.PublishEach(ctx, "reserved", message.NewMessage("1", nil))[0]
		})
		testkit.Says(t, name+": "+fmt.Sprint(err), "outbox")
	}
	s.awaitDepth("reserved", 0)
}

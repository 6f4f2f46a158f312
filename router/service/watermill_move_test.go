package service_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/router/service"
)

func (a *application) leftoverClaim() *stack.Idempotent {
	once, err := stack.NewIdempotent(a.Inbox(), middleware.Config{Consumer: "stock"})
	testkit.Must(a.t, err)

	return once
}

func TestALeftoverMiddlewareIsRefusedAtTheStart(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	a.router.AddConsumerHandler("stock", "orders", a.pubSub, a.write).AddMiddleware(a.leftoverClaim().Middleware)

	a.wantRefusedStart("remove middleware.Idempotent")
}

func TestLeftoversInsideAHandlerClaimNothing(t *testing.T) {
	t.Parallel()
	for fix, leftover := range map[string]func(a *application) message.NoPublishHandlerFunc{
		"add the collector to a router": func(a *application) message.NoPublishHandlerFunc {
			return a.Letters().Collector(dlq.CollectorConfig{})
		},
		"remove middleware.Idempotent": func(a *application) message.NoPublishHandlerFunc {
			inner := a.leftoverClaim().Middleware(message.PassthroughHandler)
			return func(msg *message.Message) error {
				_, err := inner(msg)
				return err
			}
		},
	} {
		var log testkit.Log
		a := newApplication(t, sqlite(t), service.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		a.router.AddConsumerHandler("leftover", "stock.dlq", a.pubSub, leftover(a))
		stop := start(t, a.App)

		a.send("stock.dlq", "1")
		until(t, "the log says: "+fix, func() bool { return strings.Contains(log.String(), fix) })
		stop()

		if n := count(t, a.pool, "processed_messages"); n != 0 {
			t.Errorf("%d claims, want none", n)
		}
	}
}

func TestAHandlerCannotCopyTheNameOfItsProducersPublisher(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	seen := make(chan string, 1)
	a.router.AddConsumerHandler("stock", "orders", a.pubSub, func(msg *message.Message) error {
		seen <- msg.Metadata[wire.HeaderSendPublisher]
		return nil
	})
	defer start(t, a.App)()

	forwarded := message.NewMessage("1", []byte("1"))
	forwarded.Metadata.Set(wire.HeaderSendPublisher, "events")
	testkit.Must(t, a.pubSub.Publish("orders", forwarded))

	if name := <-seen; name != "" {
		t.Errorf("the handler has got the publisher %q", name)
	}
}

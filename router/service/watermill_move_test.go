package service_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAHandlerThatLeavesAStackNeedsItsConsumer(t *testing.T) {
	t.Parallel()
	const fix = `Config.Handlers["orders"] = service.HandlerConfig{Consumer: "stock"}`
	for name, c := range map[string]struct {
		service, handler string
		accepted         bool
		want             string
	}{
		"its sibling has the name": {service: "shop", handler: "stock", want: fix},
		"the queue is accepted":    {service: "shop", handler: "stock", accepted: true, want: fix},
		"the service is renamed":   {service: "store", handler: "retries", want: `set Name to "store"`},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t, sqlite(t), service.Config{})
			testkit.Must(t, a.Inbox().Register(t.Context(), inbox.Consumer{Name: "stock", Queue: "stock", Service: c.service}))
			if c.accepted {
				_, err := a.Inbox().Change(t.Context(), "stock", inbox.Change{Queue: new("/watermill/stock")}, inbox.Note{Who: "a", Why: "b"})
				testkit.Must(t, err)
			}
			a.router.AddConsumerHandler("orders", "orders", a.pubSub, a.write)
			a.router.AddConsumerHandler(c.handler, "stock", a.pubSub, a.write)

			a.wantRefusedStart(c.want)
		})
	}
}

func (a *application) leftoverStack() *middleware.Stack {
	stack, err := middleware.NewStack(a.Inbox(), middleware.Trust(a.pubSub), middleware.StackConfig{
		Config: middleware.Config{Consumer: "stock"}, Logger: slog.New(slog.DiscardHandler),
	})
	testkit.Must(a.t, err)

	return stack
}

func TestALeftoverStackIsRefusedAtTheStart(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	a.router.AddConsumerHandler("stock", "orders", a.pubSub, a.write).AddMiddleware(a.leftoverStack().Middleware)

	a.wantRefusedStart("remove middleware.Stack")
}

func TestLeftoversInsideAHandlerClaimNothing(t *testing.T) {
	t.Parallel()
	for fix, leftover := range map[string]func(a *application) message.NoPublishHandlerFunc{
		"add the collector to a router": func(a *application) message.NoPublishHandlerFunc {
			return a.Letters().Collector(dlq.CollectorConfig{})
		},
		"remove middleware.Stack": func(a *application) message.NoPublishHandlerFunc {
			inner := a.leftoverStack().Middleware(message.PassthroughHandler)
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

package order_test

import (
	"context"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func (s shop) stack(t *testing.T, name string, o middleware.Ordering) *middleware.Stack {
	c := middleware.Config{Consumer: name, Queue: name, ProcessUnclaimed: name == "unclaimed"}
	if name == "observing" {
		c.Mode = inbox.Observe
	}
	stack, err := middleware.NewStack(s.box, &rig{}, middleware.StackConfig{Config: c, Order: o, Logger: quiet})
	testkit.Must(t, err)
	return stack
}

func TestWhatCannotBeOrderedIsRefused(t *testing.T) {
	s, ctx := newShop(t, "sqlite"), t.Context()
	by := s.store.By(order.Config{})
	start := func(name string, o middleware.Ordering) error { return s.stack(t, name, o).StartOrder(ctx, name) }

	says(t, start("observing", by), "use mode Enforce")
	says(t, start("unclaimed", by), "remove ProcessUnclaimed")
	says(t, start("rule", s.store.By(order.Config{Number: "version"})), "Number: key rule")
	says(t, start("elsewhere", newShop(t, "sqlite").store.By(order.Config{})), "different databases")
	_, err := rabbit.HandleBatch(ctx, s.box, rabbit.HandleConfig{Order: by}, nil)
	says(t, err, "a batch handler cannot")

	waiting, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	msg := event("a", 1)
	msg.SetContext(waiting)
	go s.stack(t, "unstarted", by).Middleware(func(*message.Message) ([]*message.Message, error) { return nil, nil })(msg)
	testkit.Until(t, "the inbox is not ready", func() bool { return s.box.Ready() != nil })
	says(t, s.box.Ready(), "call Stack.StartOrder")
	stop()
	receive(t, msg.Nacked())

	testkit.Must(t, calls.Migrate(ctx, s.db))
	ledger, err := calls.Open(ctx, s.db)
	testkit.Must(t, err)
	s.box, err = ledger.Inbox(s.box, nil, "", calls.Config{})
	testkit.Must(t, err)
	says(t, start("calling", by), "a call runs before its transaction")
}

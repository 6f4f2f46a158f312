package order_test

import (
	"context"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func (s shop) stack(t *testing.T, name string, o middleware.Ordering) *stack.Stack {
	c := stack.Config{Consumer: name, Queue: name, ProcessUnclaimed: name == "unclaimed"}
	if name == "observing" {
		c.Mode = inbox.Observe
	}
	ordered, err := stack.New(s.box, &rig{}, stack.Options{Config: c, Order: o, Delayer: new(rig).delay, Logger: quiet})
	testkit.Must(t, err)
	return ordered
}

func TestWhatCannotBeOrderedIsRefused(t *testing.T) {
	s, ctx := newShop(t, "sqlite"), t.Context()
	by := s.store.By(order.Config{})
	start := func(name string, o middleware.Ordering) error { return s.stack(t, name, o).StartOrder(ctx, name) }

	says(t, start("observing", by), "use mode Enforce")
	says(t, start("unclaimed", by), "remove ProcessUnclaimed")
	says(t, start("rule", s.store.By(order.Config{Number: "version"})), "Number: key rule")
	says(t, start("elsewhere", newShop(t, "sqlite").store.By(order.Config{})), "different databases")

	testkit.Must(t, calls.Migrate(ctx, s.db))
	ledger, err := calls.Open(ctx, s.db)
	testkit.Must(t, err)
	s.box, err = ledger.Inbox(s.box, nil, "", calls.Config{})
	testkit.Must(t, err)
	says(t, start("calling", by), "a call runs before its transaction")
}

func TestAServiceRefusesAnOrderedBatchHandler(t *testing.T) {
	db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	app, err := service.Open(t.Context(), sqliteinbox.Database(db, sqliteinbox.Config{}), service.InProcess,
		service.Config{Name: "shop", Migrate: true, Logger: quiet})
	testkit.Must(t, err)
	defer app.Close()

	handle := func(context.Context, []int) error { return nil }
	service.HandleBatch(app, service.Topic[int]{Name: "changes"}, handle, service.Options{Order: &order.Config{}})

	says(t, app.Start(t.Context()), "batches and calls cannot have an Order")
}

package service_test

import (
	"context"
	"log/slog"
	"time"

	"github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/router/service"
)

// Logging for all handlers, and Watermill's rate limit for one.
func ExampleMiddleware() {
	logger := slog.Default()
	logging := service.MiddlewareFunc(func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		began := time.Now()
		err := next(ctx)
		logger.InfoContext(ctx, "handled", "topic", in.Topic, "tenant", service.Header(ctx, "Tenant"), "took", time.Since(began), "err", err)
		return err
	})
	config := service.Config{Name: "shop", Middleware: []service.Middleware{logging}, Propagate: []string{"Tenant"}}
	slowly := service.Options{Middleware: service.FromWatermill(middleware.NewThrottle(10, time.Second).Middleware)}
	_, _ = config, slowly
}

// Two types on one queue, whose producer sends no ID of the event, and a new time with each copy.
func ExampleTopic_KeyBy() {
	type Paid struct {
		Order  string
		Cents  int
		SentAt time.Time
	}
	type Cancelled struct{ Order string }
	var (
		app    *service.App
		ship   func(context.Context, Paid) error
		refund func(context.Context, Cancelled) error
	)

	paid := service.Topic[Paid]{Name: "orders", Type: "order-paid"}
	cancelled := service.Topic[Cancelled]{Name: "orders", Type: "order-cancelled"}

	service.Handle(app, paid, ship, service.Options{
		KeyFunc:     paid.KeyBy("order", func(p Paid) string { return p.Order }),
		Fingerprint: paid.FingerprintBy(func(p Paid) any { return p.Cents }),
	})
	service.Handle(app, cancelled, refund, service.Options{
		KeyFunc: cancelled.KeyBy("order", func(c Cancelled) string { return c.Order }),
	})
}

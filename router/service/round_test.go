package service_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAnEventIDThatReturnsThroughAnotherEventIsReported(t *testing.T) {
	t.Parallel()
	t.Run("in process", func(t *testing.T) { reportsARound(t, service.InProcess, false) })
	t.Run("PubSub", func(t *testing.T) { reportsARound(t, testkit.NewVirtualHost(t), true) })
}

func reportsARound(t *testing.T, url string, pubSub bool) {
	watch := &logWatch{text: "if it is a new round"}
	app := open(t, sqlite(t), url, service.Config{Name: "shop", PubSub: pubSub, Logger: slog.New(slog.NewTextHandler(watch, nil))})
	charge, declined := ofOrder("charge"), service.Topic[Order]{Name: "declined"}
	service.Handle(app, charge, func(ctx context.Context, o Order) error { return declined.Publish(ctx, app, o) }, service.Options{})
	service.Handle(app, declined, func(ctx context.Context, o Order) error { return charge.Publish(ctx, app, o) }, service.Options{})
	start(t, app)

	publish(t, app, charge, Order{ID: "7"})
	until(t, "the log has the warning", watch.seen.Load)
}

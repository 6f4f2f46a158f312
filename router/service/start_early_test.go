package service_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheStartNamesANewConsumerThatMayHaveMissedEvents(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	url := testkit.NewVirtualHost(t)

	for _, release := range []struct {
		name      string
		handlers  []string
		publishes string // before its start
		warnings  int
	}{
		{"the first", []string{"orders"}, "orders", 0},
		{"the same handlers", []string{"orders"}, "orders", 0},
		{"another topic", []string{"orders", "refunds"}, "orders", 0},
		{"the new handler's topic", []string{"orders", "refunds", "fees"}, "fees", 1},
	} {
		log := &testkit.Log{Level: slog.LevelWarn}
		app := open(t, db, url, service.Config{Name: "shop", PubSub: true, Logger: log.Logger()})
		for _, name := range release.handlers {
			service.Handle(app, service.Topic[Order]{Name: name}, func(context.Context, Order) error { return nil }, service.Options{})
		}
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
			return service.Topic[Order]{Name: release.publishes}.Publish(ctx, app, Order{ID: "1", Item: "lamp"})
		}))
		testkit.Must(t, app.Start(t.Context()))
		testkit.Must(t, app.Stop(t.Context()))

		warning := fmt.Sprintf(`topic \"%s\" before the queue of its new consumer`, release.publishes)
		if log.Count(warning) != release.warnings {
			t.Errorf("%s: want %d warnings:\n%s", release.name, release.warnings, log)
		}
	}
}

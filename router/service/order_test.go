package service_test

import (
	"context"
	"log/slog"
	"path"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAnOrderedTopicMoves(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for stream, want := range map[string][]int{"changes": {1, 2, 3, 4, 5}, "": {1, 2}} {
		t.Run("stream="+stream, func(t *testing.T) {
			t.Parallel()
			db, broker := sqlite(t), testkit.NewVirtualHost(t)
			effects := make(chan int, 10)

			runRelease(t, db, broker, service.Topic[int]{Name: "changes"}, effects, 1, 2)
			runRelease(t, db, broker, service.Topic[int]{Name: "changes.v2", Stream: stream}, effects, 3, 4, 5)

			var got []int
			for len(effects) > 0 {
				got = append(got, <-effects)
			}
			if !slices.Equal(got, want) {
				t.Errorf("effects %v, want %v", got, want)
			}
		})
	}
}

// runRelease runs a service until each of its events is applied or a dead letter. Events count from 1.
func runRelease(t *testing.T, db inbox.Database, broker string, topic service.Topic[int], effects chan int, events ...int) {
	c := service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)}
	c.Router.Stack.Consumer = "changes"
	app := open(t, db, broker, c)
	if topic.Name != "changes" {
		acceptQueue(t, app, topic.Name)
	}

	topic.Group = func(int) string { return "order-7" }
	service.Handle(app, topic, func(_ context.Context, n int) error {
		effects <- n
		return nil
	}, service.Options{Order: &order.Config{}})
	defer start(t, app)()

	for _, n := range events {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, n) }))
	}
	until(t, "all are applied or dead", func() bool {
		dead, err := app.Letters().Count(t.Context(), dlq.Filter{})
		testkit.Must(t, err)
		return len(effects)+int(dead) == slices.Max(events)
	})
}

func acceptQueue(t *testing.T, app *service.App, queue string) {
	c, _, err := app.Inbox().Consumer(t.Context(), "changes")
	testkit.Must(t, err)
	queue = path.Join(path.Dir(c.Queue), queue) // with its virtual host
	_, err = app.Inbox().Change(t.Context(), c.Name, inbox.Change{Queue: &queue}, inbox.Note{Who: "ana", Why: "moved"})
	testkit.Must(t, err)
}

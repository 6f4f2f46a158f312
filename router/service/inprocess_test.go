package service_test

import (
	"bytes"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestInProcessRoutesAsRabbitMQDoes(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, service.InProcess, service.Config{
		Name: "shop", Router: router.Config{Topics: rabbit.TopicExchange("events", "shop")},
	})

	var mu sync.Mutex
	var got []string
	for _, pattern := range []string{"orders.*", "orders.paid", "#", "#.late"} {
		service.Handle(app, service.Topic[[]byte]{Name: pattern}, func(ctx context.Context, _ []byte) error {
			mu.Lock()
			defer mu.Unlock()
			got = append(got, pattern+" "+service.Metadata(ctx)[rabbit.MetadataRoutingKey])
			return nil
		}, service.Options{})
	}
	stop := start(t, app)

	for _, topic := range []string{"orders.paid", "orders", "orders.paid.late"} {
		send(t, app, topic, "x")
	}
	until(t, "all is sent", func() bool { return count(t, db.Pool, "sekali_outbox") == 0 })
	stop()

	slices.Sort(got)
	want := []string{
		"# orders", "# orders.paid", "# orders.paid.late", "#.late orders.paid.late", "orders.* orders.paid", "orders.paid orders.paid",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, found, err := app.Inbox().Consumer(t.Context(), "orders.*"); !found || err != nil {
		t.Errorf("the consumer does not have the name of its topic: %v", err)
	}
}

func TestInProcessRefusesWhatRabbitMQRefuses(t *testing.T) {
	t.Parallel()
	db, orders := sqlite(t), service.Topic[Order]{Name: "orders"}
	topics := func(change func(*rabbit.Topics)) router.Config {
		topics := rabbit.PubSub("shop")
		change(&topics)
		return router.Config{Topics: topics}
	}

	for want, c := range map[string]struct {
		router router.Config
		add    func(app *service.App)
	}{
		"must not be negative": {router: router.Config{Concurrency: -1}},
		"QueueType":            {router: router.Config{Topology: &rabbit.Topology{QueueType: "lazy"}}},
		"set Exchange":         {router: topics(func(t *rabbit.Topics) { t.BindingKey = nil })},
		"ExchangeKind":         {router: topics(func(t *rabbit.Topics) { t.ExchangeKind = "fan-out" })},
		"has no queue":         {router: topics(func(t *rabbit.Topics) { t.Queue = func(string) string { return "" } })},
		"already has":          {router: topics(func(t *rabbit.Topics) { t.Queue = func(string) string { return "all" } })},
		"255 bytes": {add: func(app *service.App) {
			service.Handle(app, service.Topic[Order]{Name: strings.Repeat("x", 256)}, ignore, service.Options{})
		}},
		"remove Concurrency": {add: func(app *service.App) {
			service.HandleBatch(app, orders, func(context.Context, []Order) error { return nil }, service.Options{Concurrency: 2})
		}},
		"CloseTimeout": {add: func(app *service.App) {
			service.HandleCall(app, orders, service.Topic[Order]{}, func(_ context.Context, o Order) (Order, error) { return o, nil },
				calls.Config{Timeout: time.Minute}, service.Options{})
		}},
	} {
		app, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop", Migrate: true, Router: c.router})
		if err == nil {
			service.Handle(app, service.Topic[Order]{Name: "a"}, ignore, service.Options{})
			service.Handle(app, service.Topic[Order]{Name: "b"}, ignore, service.Options{})
			if c.add != nil {
				c.add(app)
			}

			ended, cancel := context.WithCancel(t.Context())
			cancel() // Run reports a wrong setting all the same
			err = app.Run(ended)
			testkit.Must(t, app.Close())
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestInProcessKeepsAnEventWithoutAHandler(t *testing.T) {
	t.Parallel()
	misbound := rabbit.TopicExchange("events", "shop")
	misbound.BindingKey = func(topic string) string { return topic + "-key" }

	for topic, want := range map[string]string{"for.others": "level=INFO", "orders": "level=ERROR"} {
		var log bytes.Buffer // read after Run has returned
		db := sqlite(t)
		app := open(t, db, service.InProcess, service.Config{
			Name: "shop", Keep: service.Day, Router: router.Config{Topics: misbound}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
		})
		service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(context.Context, []byte) error { return nil }, service.Options{})
		stop := start(t, app)

		send(t, app, topic, "x")
		until(t, "the event has left", func() bool { return count(t, db.Pool, "sekali_outbox") == 0 })
		stop()

		if n := count(t, db.Pool, "sekali_outbox_aside"); n != 1 {
			t.Errorf("%s: %d events are kept", topic, n)
		}
		var levels []string
		for line := range strings.Lines(log.String()) {
			if strings.Contains(line, "outbox") {
				levels = append(levels, strings.Fields(line)[1])
			}
		}
		if !slices.Equal(levels, []string{want}) {
			t.Errorf("%s: want one line with %s:\n%s", topic, want, &log)
		}
	}
}

package service_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"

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

func TestTheStartNamesAnEventGroupWithoutDeclaredTypes(t *testing.T) {
	t.Parallel()
	for declared, warnings := range map[bool]int{false: 1, true: 0} {
		log := &testkit.Log{Level: slog.LevelWarn}
		a := newApplication(t, sqlite(t), service.Config{Logger: log.Logger()})
		a.router.AddConsumerHandler("no group", "refunds", a.pubSub, a.write)

		processor, err := cqrs.NewEventGroupProcessorWithConfig(a.router, cqrs.EventGroupProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return "orders", nil },
			SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return a.pubSub, nil
			},
			Marshaler: cqrs.JSONMarshaler{}, AckOnUnknownEvent: true,
		})
		testkit.Must(t, err)
		handler := cqrs.NewGroupEventHandler(func(context.Context, *Order) error { return nil })
		testkit.Must(t, processor.AddHandlersGroup("billing", handler))
		if declared {
			service.DeclareTypes(a.App, "billing", cqrs.JSONMarshaler{}, handler)
		}

		testkit.Must(t, a.Start(t.Context()))
		testkit.Must(t, a.Stop(t.Context()))
		if log.Count("call service.DeclareTypes") != warnings {
			t.Errorf("declared %t: want %d warnings:\n%s", declared, warnings, log)
		}
	}
}

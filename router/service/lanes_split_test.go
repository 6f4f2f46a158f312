package service_test

import (
	"context"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestOneLaneRuleOnTwoQueuesIsRefused(t *testing.T) {
	t.Parallel()
	placed, paid := service.Topic[Order]{Name: "placed"}, service.Topic[Order]{Name: "paid"}
	lane := service.Options{Lane: "json:/id"}
	handle := func(o service.Options) func(*service.App) {
		return func(app *service.App) { service.Handle(app, paid, ignore, o) }
	}
	batch := func(app *service.App) {
		service.HandleBatch(app, paid, func(context.Context, []Order) error { return nil }, lane)
	}
	call := func(app *service.App) {
		request := func(context.Context, Order) (int, error) { return 0, nil }
		service.HandleCall(app, paid, service.Topic[int]{}, request, service.CallConfig{}, lane)
	}

	for name, c := range map[string]struct {
		config service.Config
		second func(*service.App)
		advice string
	}{
		"plain queues": {second: handle(lane), advice: "set Config.Exchange"},
		"PubSub":       {service.Config{PubSub: true}, handle(lane), "one Name and a Type each"},
		"a batch":      {service.Config{Exchange: "events"}, batch, "use Handle"},
		"a call":       {service.Config{Exchange: "events"}, call, "use Handle"},
		"joined":       {config: service.Config{Exchange: "events"}, second: handle(lane)},
		"declared":     {second: handle(service.Options{Lane: lane.Lane, IndependentLanes: true})},
		"another rule": {second: handle(service.Options{Lane: "json:/item"})},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.config.Name = "shop"
			app := open(t, sqlite(t), service.InProcess, c.config)
			service.Handle(app, placed, ignore, lane)
			c.second(app)

			if c.advice == "" {
				start(t, app)
				return
			}
			failsWith(t, app.Start(t.Context()), `Lane "json:/id"`, c.advice, "Options.IndependentLanes")
		})
	}
}

func TestOneLaneRuleOnTwoWatermillTopicsIsRefused(t *testing.T) {
	t.Parallel()
	for secondTopic, isRefused := range map[string]bool{"paid": true, "placed": false} {
		url := testkit.NewVirtualHost(t)
		lane := service.HandlerConfig{Options: byOrder}
		a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"stock": lane, "mail": lane}})
		subscriber := func(suffix string) message.Subscriber { return amqpSubscriber(t, "sekaliamqp", url, suffix, nil) }
		a.router.AddConsumerHandler("stock", "placed", subscriber("stock"), a.write)
		a.router.AddConsumerHandler("mail", secondTopic, subscriber("mail"), a.write)

		if isRefused {
			failsWith(t, a.Start(t.Context()), `["mail" "stock"]`, "bind one queue", "Options.IndependentLanes")
		} else {
			start(t, a.App)
		}
	}
}

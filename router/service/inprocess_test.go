package service_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/internal/assembly"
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

func TestInProcessWarnsOfWhatRabbitMQRefusesAndAStrictStandInRefusesIt(t *testing.T) {
	t.Parallel()
	orders := service.Topic[Order]{Name: "orders"}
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
		addHandlers := func(app *service.App) {
			service.Handle(app, service.Topic[Order]{Name: "a"}, ignore, service.Options{})
			service.Handle(app, service.Topic[Order]{Name: "b"}, ignore, service.Options{})
			if c.add != nil {
				c.add(app)
			}
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel() // Run checks the settings all the same

		db, log := sqlite(t), new(testkit.Log)
		config := service.Config{Name: "shop", Router: c.router, Logger: log.Logger()}
		app := open(t, db, service.InProcess, config)
		addHandlers(app)
		testkit.Must(t, app.Run(ended))
		log.Line(t, "level=WARN", "would not start", want)

		tested, err := service.OpenOn(t.Context(), db, strictStandIn{inprocess.New()}, config)
		testkit.Must(t, err)
		addHandlers(tested)
		mentions(t, errors.Join(tested.Run(ended), tested.Close()), want)
	}
}

// strictStandIn refuses what RabbitMQ would refuse, as the broker of package servicetest does.
type strictStandIn struct{ broker.Broker }

func (b strictStandIn) OpenTransport(s assembly.Service) (assembly.Transport, error) {
	standIn := assembly.NewStandIn(s)
	check := func(_ *router.Config, routes []*assembly.Route) error { return standIn.Check(routes) }

	return assembly.Transport{Broker: b.Broker, Router: standIn.Router(), Prepare: check}, nil
}

func TestInProcessKeepsAnEventWithoutAHandlerAndWarnsOfABindingThatMissesItsTopic(t *testing.T) {
	t.Parallel()
	misbound := rabbit.TopicExchange("events", "shop")
	misbound.BindingKey = func(topic string) string { return topic + "-key" }

	log := new(testkit.Log)
	e := openEffects(t, service.InProcess, service.Config{Router: router.Config{Topics: misbound}, Logger: log.Logger()})
	service.Handle(e.App, placed, e.writes("ship"), service.Options{})
	start(t, e.App)

	for _, id := range []string{"1", "2"} {
		e.raw("for.others", `{}`)
		e.raw("placed", `{"id":"`+id+`"}`)
	}
	e.ends(0, "ship 1", "ship 2")

	log.Line(t, "level=INFO", "no handler", "for.others")
	log.Line(t, "level=WARN", "would not reach", "placed")
	if kept := count(t, e.db, "sekali_outbox_aside"); kept != 2 || log.Count("level=WARN") != 1 || log.Count("level=ERROR") > 0 {
		t.Errorf("%d events are kept, want 2, and one warning:\n%s", kept, log)
	}
}

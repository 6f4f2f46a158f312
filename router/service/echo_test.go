package service_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// echoCase is a handler of the topic "in", which publishes order 7 to "out" while it handles order 7.
type echoCase struct {
	config  service.Config
	options service.Options
	in, out service.Topic[Order]
	// handles are the topics of the handlers. Defaults to in.
	handles []service.Topic[Order]
	// item makes the content differ.
	item  string
	timer bool
	// advice is in the error of an echo. It is "" for a correct program.
	advice string
}

func echoCases() map[string]echoCase {
	type topics = []service.Topic[Order]
	named := func(name string) service.Topic[Order] { return service.Topic[Order]{Name: name} }
	typed := func(kind string) service.Topic[Order] { return service.Topic[Order]{Name: "orders", Type: kind} }
	orders, placed, overdue := named("orders"), named("order.placed"), named("order.overdue")
	ofTenant := func(tenant string) service.Topic[Order] {
		return service.Topic[Order]{Name: "orders", Metadata: map[string]string{"tenant": tenant, "region": "eu"}}
	}

	exchange := service.Config{Exchange: "events"}
	byID := service.Options{Key: "json:/id"}
	byRoute := service.Options{Key: "join(json:/id, header:amqp-routing-key)"}
	byTenant := service.Options{Key: "join(header:Tenant, json:/id)"}
	keyBy := service.Options{KeyFunc: orders.KeyBy("order", func(o Order) string { return o.ID })}
	const idRule = `by the rule "json:/id"`

	return map[string]echoCase{
		"Publish":           {options: byID, in: orders, out: orders, advice: idRule},
		"PublishAt":         {options: byID, in: orders, out: orders, timer: true, advice: idRule},
		"other content":     {options: byID, in: orders, out: orders, item: "chair", advice: idRule},
		"PubSub":            {config: service.Config{PubSub: true}, options: byID, in: orders, out: orders, advice: idRule},
		"a header":          {options: service.Options{Key: "header:region"}, in: ofTenant("a"), out: ofTenant("b"), advice: "region"},
		"a joined rule":     {options: byTenant, in: ofTenant("a"), out: ofTenant("a"), advice: "join("},
		"KeyBy":             {options: keyBy, in: orders, out: orders, advice: "func:order"},
		"another Type":      {options: byID, in: typed("a"), out: typed("b"), handles: topics{typed("a"), typed("b")}, advice: idRule},
		"own routing key":   {config: exchange, options: byRoute, in: placed, out: placed, timer: true, advice: "join("},
		"KeyBy on Exchange": {config: exchange, options: keyBy, in: placed, out: placed, advice: "func:"},
		"another routing key": {
			config: exchange, options: byID, in: placed, out: overdue, handles: topics{placed, overdue},
			advice: "or join header:amqp-routing-key",
		},
		"a pattern": {config: exchange, options: byID, in: placed, out: overdue, handles: topics{named("order.*")}, advice: idRule},
		"an EventID on a second routing key": {
			config: exchange, in: ofOrder("order.placed"), out: ofOrder("order.overdue"), handles: topics{placed, overdue},
			advice: "its own event_id",
		},
		"a propagated header": {
			config: service.Config{Propagate: []string{"tenant"}}, options: service.Options{Key: "header:tenant"},
			in: ofTenant("a"), out: orders, advice: "tenant",
		},

		"the default key":          {in: orders, out: orders, timer: true},
		"an EventID that is reset": {in: ofOrder("orders"), out: ofOrder("orders")},
		"another queue":            {options: byID, in: orders, out: overdue, timer: true},
		"another fan-out topic":    {config: service.Config{PubSub: true}, options: byID, in: orders, out: overdue},
		"another tenant":           {options: byTenant, in: ofTenant("a"), out: ofTenant("b")},
		"another item":             {options: service.Options{Key: "join(json:/id, json:/item)"}, in: orders, out: orders, item: "chair"},
		"an unbound routing key":   {config: exchange, options: byID, in: placed, out: overdue},
		"another exchange":         {config: exchange, options: byID, in: placed, out: named("order.placed@audit")},
		"an overdue timer": {
			config: exchange, options: byRoute, in: placed, out: overdue, handles: topics{placed, overdue}, timer: true,
		},
		"KeyBy and another routing key": {config: exchange, options: keyBy, in: placed, out: overdue, handles: topics{named("order.#")}},
		"an ignored Type":               {options: service.Options{Key: "json:/id", IgnoreOtherTypes: true}, in: typed("a"), out: typed("b")},
		"another reader's Selector": {
			options: service.Options{Key: "json:/id", Selector: "tenant = 'a'"}, in: ofTenant("a"), out: ofTenant("b"),
		},
		"a KeyFunc that panics": {in: orders, out: orders, item: "chair", timer: true, options: service.Options{
			KeyFunc: inbox.KeyFunc("lamps", func(m inbox.Message) (string, error) {
				if strings.Contains(string(m.Body()), "chair") {
					panic("no lamp")
				}
				return "7", nil
			}),
		}},
	}
}

// run checks the result of the publish, and that only a correct program commits.
func (c echoCase) run(t *testing.T, url string) {
	db := sqlite(t)
	c.config.Name = "shop"
	c.config.Logger = slog.New(slog.DiscardHandler)
	app := open(t, db, url, c.config)

	results := make(chan error, 1)
	var ran atomic.Bool
	handle := func(ctx context.Context, o Order) error {
		if ran.Swap(true) {
			return nil
		}
		if c.item != "" {
			o.Item = c.item
		}
		if c.timer {
			results <- c.out.PublishAt(ctx, app, time.Now().Add(time.Hour), "again", o)
		} else {
			results <- c.out.Publish(ctx, app, o)
		}
		return nil // it ignores the error
	}
	if c.handles == nil {
		c.handles = append(c.handles, c.in)
	}
	for _, topic := range c.handles {
		service.Handle(app, topic, handle, c.options)
	}
	start(t, app)
	publish(t, app, c.in, Order{ID: "7", Item: "lamp"})

	until(t, "the handler has published", func() bool { return len(results) > 0 })
	err := <-results
	if c.advice == "" {
		testkit.Must(t, err)
		until(t, "the handler has committed", func() bool { return count(t, db.Pool, "processed_messages") > 0 })
		return
	}

	if err == nil {
		t.Fatal("the echo was accepted")
	}
	testkit.Says(t, err.Error(), "service.NotYet", c.advice)
	wantEchoLetter(t, app, db)
	if n := count(t, db.Pool, "processed_messages") + count(t, db.Pool, "sekali_outbox_later"); n > 0 {
		t.Errorf("%d claims and timers were committed", n)
	}
}

// wantEchoLetter waits for one dead letter, which must name NotYet.
func wantEchoLetter(t *testing.T, app *service.App, db inbox.Database) {
	t.Helper()
	until(t, "there is a dead letter", func() bool { return count(t, db.Pool, "sekali_dead_letters") == 1 })

	var anyOrder dlq.Order
	for letter, err := range app.Letters().Each(t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(t, err)
		testkit.Says(t, letter.Error, "service.NotYet")
	}
}

func TestAHandlerCannotPublishWhatItsOwnClaimWouldSkip(t *testing.T) {
	t.Parallel()
	cases := echoCases()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.run(t, service.InProcess)
		})
	}
	for _, name := range []string{"PublishAt", "a pattern", "an overdue timer"} {
		t.Run(name+" on RabbitMQ", func(t *testing.T) {
			t.Parallel()
			cases[name].run(t, testkit.NewVirtualHost(t))
		})
	}
}

func TestAnEchoIsAllowedWhereNoClaimWouldSkipIt(t *testing.T) {
	t.Parallel()
	orders := service.Topic[Order]{Name: "orders"}
	for name, key := range map[string]string{"in mode Observe": "json:/id", "without a key": "json:/number"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := service.Config{Name: "shop"}
			c.Router.Stack.ProcessUnclaimed = true
			if name == "in mode Observe" {
				c.Router.Stack.Mode = inbox.Observe
			}
			app := open(t, sqlite(t), service.InProcess, c)

			var runs atomic.Int32
			service.Handle(app, orders, func(ctx context.Context, o Order) error {
				if runs.Add(1) > 1 {
					return nil
				}
				err := orders.Publish(ctx, app, o)
				if err != nil {
					t.Error(err)
				}
				return err
			}, service.Options{Key: key})
			start(t, app)

			publish(t, app, orders, Order{ID: "7"})
			until(t, "the order has run again", func() bool { return runs.Load() == 2 })
		})
	}
}

func TestOnlyTheEchoOfABatchBecomesALetter(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	app := open(t, db, testkit.NewVirtualHost(t), service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
	orders := service.Topic[Order]{Name: "orders"}

	// Each order schedules the order that its item names.
	service.HandleBatch(app, orders, func(ctx context.Context, batch []Order) error {
		for _, o := range batch {
			_ = orders.PublishAt(ctx, app, time.Now().Add(time.Hour), o.ID, Order{ID: o.Item})
		}
		return nil
	}, service.Options{Key: "json:/id"})
	start(t, app)

	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) (err error) {
		for _, o := range []Order{{"1", "2"}, {"2", "1"}, {"3", "3"}, {"4", "5"}} {
			err = errors.Join(err, orders.Publish(ctx, app, o))
		}
		return err
	}))

	wantEchoLetter(t, app, db)
	until(t, "the others have committed", func() bool { return count(t, db.Pool, "sekali_outbox_later") == 3 })
	if n := count(t, db.Pool, "sekali_outbox_later WHERE name = '3'"); n > 0 {
		t.Error("the echo was scheduled")
	}
}

func TestACallCannotPublishWhatItsOwnClaimWouldSkip(t *testing.T) {
	t.Parallel()
	charge, charged := service.Topic[Order]{Name: "charge"}, service.Topic[Order]{Name: "charged"}
	type publishFunc = func(ctx context.Context, app *service.App, o Order) error

	calling := func(t *testing.T, answers service.Topic[Order], also publishFunc) (*service.App, inbox.Database) {
		t.Parallel()
		db := sqlite(t)
		app := open(t, db, service.InProcess, service.Config{Name: "shop", Logger: slog.New(slog.DiscardHandler)})
		service.HandleCall(app, charge, answers, func(ctx context.Context, o Order) (Order, error) {
			if also != nil {
				_ = also(ctx, app, o)
			}
			return o, nil
		}, calls.Config{MayRepeat: true}, service.Options{Key: "json:/id"})
		start(t, app)
		publish(t, app, charge, Order{ID: "7"})

		return app, db
	}
	refused := func(answers service.Topic[Order], also publishFunc) func(*testing.T) {
		return func(t *testing.T) {
			app, db := calling(t, answers, also)
			wantEchoLetter(t, app, db)
			if n := count(t, db.Pool, "processed_messages") + count(t, db.Pool, "sekali_outbox_later"); n > 0 {
				t.Errorf("%d claims and timers were committed", n)
			}
		}
	}

	t.Run("as its answer", refused(charge, nil))
	t.Run("with its answer", refused(charged, charge.Publish))
	t.Run("in InTx", refused(charged, func(ctx context.Context, app *service.App, o Order) error {
		return app.InTx(ctx, func(ctx context.Context) error { return charge.PublishAt(ctx, app, time.Now().Add(time.Hour), "", o) })
	}))
	t.Run("an answer to another topic is correct", func(t *testing.T) {
		_, db := calling(t, charged, nil)
		until(t, "the call has committed", func() bool { return count(t, db.Pool, "processed_messages") == 1 })
	})
}

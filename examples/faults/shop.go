package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/pubsub"
	"github.com/sekali-mq/sekali/router/service"
)

// shop is the database, the broker and the services.
type shop struct {
	orders    int
	db        *sql.DB
	broker    flakyBroker
	instances []instance
	fixed     atomic.Bool // the payment service knows all currencies

	published int64
	outcomes  [inbox.Unclaimed + 1]atomic.Int64
	redriven  redriven
}

// instance is a running service, and its connection to the broker.
type instance struct {
	app       *service.App
	transport *pubsub.Broker
}

// order is what the producer sends.
type order struct {
	ID       int    `json:"id"`
	Cents    int    `json:"cents"`
	Currency string `json:"currency"`
}

var (
	placed = service.Topic[order]{Name: "orders"}
	paid   = service.Topic[order]{Name: "paid"}
)

// consumer is a service with one handler. The handlers do not look for duplicates. They write and publish with their
// context, and return errors.
type consumer struct {
	name      string
	instances int
	topic     service.Topic[order]
	handle    func(s *shop, ctx context.Context, app *service.App, o order) error
}

// consumers of orders.
var consumers = []consumer{
	{"payment", 1, placed, (*shop).pay},
	{"stock", 2, placed, (*shop).reserve},
	{unacked, 1, placed, (*shop).confirm},
}

// shipping gets the events that the payment handler publishes.
var shipping = consumer{"shipping", 1, paid, (*shop).ship}

func (s *shop) pay(ctx context.Context, app *service.App, o order) error {
	if o.Currency != "EUR" && !s.fixed.Load() {
		return service.Permanent(fmt.Errorf("currency %q is not known", o.Currency)) // a dead letter at once
	}
	if _, err := app.DB().ExecContext(ctx, "INSERT INTO payments (order_id, cents) VALUES (?, ?)", o.ID, o.Cents); err != nil {
		return err
	}
	return paid.Publish(ctx, app, o) // sent after the payment is committed
}

func (*shop) reserve(ctx context.Context, app *service.App, _ order) error {
	_, err := app.DB().ExecContext(ctx, "UPDATE stock SET reserved = reserved + 1 WHERE item = 'lamp'")
	return err
}

func (*shop) confirm(ctx context.Context, app *service.App, o order) error {
	_, err := app.DB().ExecContext(ctx, "INSERT INTO confirmations (order_id) VALUES (?)", o.ID)
	return err
}

func (*shop) ship(ctx context.Context, app *service.App, o order) error {
	_, err := app.DB().ExecContext(ctx, "INSERT INTO shipments (order_id) VALUES (?)", o.ID)
	return err
}

const tables = `
	CREATE TABLE payments (order_id INTEGER NOT NULL, cents INTEGER NOT NULL);
	CREATE TABLE shipments (order_id INTEGER NOT NULL);
	CREATE TABLE confirmations (order_id INTEGER NOT NULL);
	CREATE TABLE stock (item TEXT PRIMARY KEY, reserved INTEGER NOT NULL);
	INSERT INTO stock VALUES ('lamp', 0)`

func openShop(ctx context.Context, path string, orders int) (*shop, error) {
	db, err := sql.Open("sqlite", sqliteinbox.DSN(path))
	if err != nil {
		return nil, err
	}
	s := &shop{orders: orders, db: db}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *shop) open(ctx context.Context) error {
	if _, err := s.db.ExecContext(ctx, tables); err != nil {
		return err
	}

	for _, c := range slices.Concat(consumers, []consumer{shipping}) {
		for range c.instances {
			if err := s.start(ctx, c); err != nil {
				return fmt.Errorf("start %s: %w", c.name, err)
			}
		}
	}
	return nil
}

// start starts one instance of a service.
func (s *shop) start(ctx context.Context, c consumer) error {
	newSubscriber := func(pubsub.Subscription) (message.Subscriber, error) { return s.broker.subscriber(c.name), nil }
	transport, err := pubsub.New(&s.broker, newSubscriber, pubsub.Config{Name: "demo", Service: c.name})
	if err != nil {
		return err
	}

	config := service.Config{Name: c.name, Migrate: true, Keep: 30 * service.Day}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) { s.outcomes[e.Outcome].Add(1) }
	for _, other := range consumers { // they share the database and a topic
		if other.name != c.name {
			config.Alongside = append(config.Alongside, other.name)
		}
	}
	app, err := service.OpenOn(ctx, sqliteinbox.Database(s.db, sqliteinbox.Config{}), transport, config)
	if err != nil {
		return errors.Join(err, transport.Close())
	}
	s.instances = append(s.instances, instance{app, transport})

	s.addHandler(app, c)
	return app.Start(ctx)
}

func (s *shop) addHandler(app *service.App, c consumer) {
	service.Handle(app, c.topic, func(ctx context.Context, o order) error { return c.handle(s, ctx, app, o) }, service.Options{})
}

// close stops the services, and closes the database.
func (s *shop) close() error {
	var errs []error
	for _, i := range s.instances {
		errs = append(errs, i.app.Close(), i.transport.Close())
	}
	return errors.Join(append(errs, s.db.Close())...)
}

package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/service"
)

// application is a Watermill application on GoChannel, whose handlers write to the table effects.
type application struct {
	*service.App

	t      *testing.T
	pool   *sql.DB
	router *message.Router
	pubSub *gochannel.GoChannel
}

// newApplication retries through the database, without a wait.
func newApplication(t *testing.T, db inbox.Database, c service.Config) *application {
	t.Helper()
	c.Name = "shop"
	c.AllowLoss |= service.LossOnRestart
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	c.Router.Stack.InPlace = time.Nanosecond
	c.Router.Stack.Delays = []time.Duration{time.Millisecond}
	testkit.Exec(t, db.Pool, "CREATE TABLE IF NOT EXISTS effects (handler text, body text)")

	app := open(t, db, service.Watermill, c)
	r, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)

	return &application{App: app, t: t, pool: db.Pool, router: r, pubSub: gochannel.NewGoChannel(gochannel.Config{}, nil)}
}

func (a *application) write(msg *message.Message) error {
	ctx := msg.Context()
	_, err := a.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1, $2)", message.HandlerNameFromCtx(ctx), string(msg.Payload))

	return err
}

// send publishes messages whose UUIDs are their bodies.
func (a *application) send(topic string, ids ...string) {
	for _, id := range ids {
		testkit.Must(a.t, a.pubSub.Publish(topic, message.NewMessage(id, []byte(id))))
	}
}

func (a *application) effects(handler string) int {
	return count(a.t, a.pool, "effects WHERE handler = '"+handler+"'")
}

func TestEachWatermillHandlerOfATopicTakesEffectOnce(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)

	var runs atomic.Int32
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("ship", "reserved", a.pubSub, a.write)
	a.router.AddHandler("reserve", "orders", a.pubSub, "reserved", a.pubSub, func(msg *message.Message) ([]*message.Message, error) {
		err := a.write(msg)
		if runs.Add(1) == 1 {
			err = errors.New("not yet")
		}
		return []*message.Message{message.NewMessage("r"+msg.UUID, msg.Payload)}, err
	})
	stop := start(t, a.App)

	a.send("orders", "1", "2", "2", "3", "3")
	until(t, "all orders are shipped", func() bool { return a.effects("ship") >= 3 && count(t, a.pool, "sekali_outbox") == 0 })
	stop()

	for _, handler := range []string{"invoice", "reserve", "ship"} {
		if n := a.effects(handler); n != 3 {
			t.Errorf("%s has %d effects, want 3", handler, n)
		}
	}
}

func TestTheCloseOfAWatermillRouterLetsItsHandlersCommit(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})

	began := make(chan struct{})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, func(msg *message.Message) error {
		close(began)
		testkit.Poll(testkit.Patience, func() bool { return a.Ready() != nil })
		return a.write(msg)
	})
	ended := make(chan error, 1)
	go func() { ended <- a.Run(context.Background()) }()

	<-a.router.Running()
	a.send("orders", "1")
	<-began
	testkit.Must(t, a.router.Close())

	if n := a.effects("invoice"); n != 1 {
		t.Errorf("%d effects after Close, want 1", n)
	}
	testkit.Must(t, <-ended)
}

func TestARenamedWatermillHandlerNeedsItsFormerName(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	release := func(handler string, c service.Config) *application {
		a := newApplication(t, db, c)
		a.pubSub = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
		a.router.AddConsumerHandler(handler, "orders", a.pubSub, a.write)
		return a
	}
	deliver := func(a *application, ids ...string) {
		stop := start(t, a.App)
		a.send("orders", ids...)
		stop()
	}

	deliver(release("invoice", service.Config{}), "1", "2")
	err := release("bill", service.Config{}).Start(t.Context())
	testkit.Says(t, fmt.Sprint(err), `["invoice"] have no handler`, "Consumer in Config.Handlers")

	renamed := release("bill", service.Config{Handlers: map[string]service.HandlerConfig{"bill": {Consumer: "invoice"}}})
	deliver(renamed, "1", "2", "3")
	replaced := release("mail", service.Config{Alongside: []string{"invoice"}})
	deliver(replaced, "1", "2", "3")

	later := release("audit", service.Config{Alongside: []string{"mail"}})
	store := inboxlink.Of(later.Inbox()).Store.(sqldb.InboxStore)
	invoice, _, err := later.Inbox().Consumer(t.Context(), "invoice")
	testkit.Must(t, err)
	testkit.Must(t, store.Retire(t.Context(), invoice, driver.Action{Consumer: "invoice"}))
	deliver(later, "1")
	deliver(release("invoice", service.Config{}), "1", "2", "3")

	for handler, want := range map[string]int{"invoice": 2, "bill": 1, "mail": 3} {
		if n := replaced.effects(handler); n != want {
			t.Errorf("%s has %d effects, want %d", handler, n, want)
		}
	}
}

func TestAWatermillHandlerNeverRunsWithoutItsService(t *testing.T) {
	t.Parallel()
	db := sqlite(t)

	a := newApplication(t, db, service.Config{})
	testkit.Says(t, fmt.Sprint(a.router.Run(t.Context())), "call app.Run in place of router.Run")

	a = newApplication(t, db, service.Config{})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	testkit.Must(t, a.Start(t.Context()))
	a.router.AddConsumerHandler("late", "orders", a.pubSub, a.write)
	testkit.Must(t, a.router.RunHandlers(t.Context()))
	a.send("orders", "1")
	until(t, "the late handler has its claim", func() bool { return count(t, a.pool, "processed_messages WHERE consumer_name = 'late'") == 1 })
	testkit.Must(t, a.Stop(t.Context()))
}

func TestWrongSettingsOfWatermillHandlersAreRefused(t *testing.T) {
	t.Parallel()
	db := sqlite(t)
	shared := service.HandlerConfig{Consumer: "both", Options: service.Options{MaxAttempts: 3}}

	for fix, handlers := range map[string]map[string]service.HandlerConfig{
		"correct the name":     {"invoices": {}},
		"for only one of them": {"invoice": shared, "refund": shared},
	} {
		a := newApplication(t, db, service.Config{Handlers: handlers})
		a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
		a.router.AddConsumerHandler("refund", "returns", a.pubSub, a.write)
		testkit.Says(t, fmt.Sprint(a.Start(t.Context())), fix)
	}
}

func TestThePublishersOfAWatermillServiceWithoutHandlersAreChecked(t *testing.T) {
	t.Parallel()
	start := func(allowed service.Loss) error {
		app := open(t, sqlite(t), service.Watermill, service.Config{Name: "shop", AllowLoss: allowed, Logger: new(testkit.Log).Logger()})
		app.Publisher("events", gochannel.NewGoChannel(gochannel.Config{}, nil))
		return app.Start(t.Context())
	}

	mentions(t, start(service.LossUnrouted), "a GoChannel loses committed events", "service.LossOnRestart")
	testkit.Must(t, start(service.LossOnRestart))
}

func TestAWatermillServiceIsNotReadyWithoutOneSubscriptionOfASharedConsumer(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{Handlers: map[string]service.HandlerConfig{"legacy": {Consumer: "invoice"}}})
	legacy := gochannel.NewGoChannel(gochannel.Config{}, nil)
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)
	a.router.AddConsumerHandler("legacy", "old-orders", legacy, a.write)
	start(t, a.App)
	testkit.Must(t, a.Ready())

	testkit.Must(t, legacy.Close())

	until(t, "the service is not ready", func() bool { return a.Ready() != nil })
}

func TestARefusedWatermillStartIsLogged(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	a := newApplication(t, sqlite(t), service.Config{Logger: log.Logger(), Handlers: map[string]service.HandlerConfig{"typo": {}}})
	a.router.AddConsumerHandler("invoice", "orders", a.pubSub, a.write)

	testkit.Says(t, fmt.Sprint(a.Run(t.Context())), "typo")
	testkit.Says(t, log.String(), "has not started", "typo")
}

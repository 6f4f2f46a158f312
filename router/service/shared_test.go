package service_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// lead starts a service, and waits until its relay has the lease.
func lead(t *testing.T, app *service.App) (stop func()) {
	stop = start(t, app)
	until(t, "the relay leads", func() bool {
		target, _ := app.Outbox().Target(t.Context())
		return target != ""
	})
	return stop
}

// sentAll waits for the relay, and returns the topics of the messages that it set aside.
func sentAll(t *testing.T, app *service.App) (aside []string, reasons error) {
	drain(t, app)
	all, err := app.Outbox().Aside(t.Context(), 0, 100)
	testkit.Must(t, err)
	for _, one := range all {
		aside, reasons = append(aside, one.Topic), errors.Join(reasons, errors.New(one.Reason))
	}
	return aside, reasons
}

func TestARelayDropsOnlyWhatItsWriterAllows(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db, broker := sqlite(t), testkit.NewVirtualHost(t)
	watch := &logWatch{text: "another service"}
	named := func(name string, drops bool) *service.App {
		c := service.Config{Name: name, Router: fewQueues(), Logger: slog.New(slog.NewTextHandler(watch, nil))}
		c.Router.Topics = rabbit.PubSub(name)
		if drops {
			c.Outbox.OptionalTopics = []string{"*"}
		}
		c.Outbox.SharesWith, c.Outbox.UnroutableWait = []string{"former"}, time.Millisecond
		return open(t, db, broker, c)
	}

	news := named("news", true)
	lead(t, news)
	send(t, news, "own", "{}")
	send(t, named("news", false), "earlier release", "{}")
	send(t, named("former", false), "former name", "{}")
	if aside, _ := sentAll(t, news); len(aside) != 0 || watch.seen.Load() {
		t.Errorf("of its own messages, %q are set aside; warned: %t", aside, watch.seen.Load())
	}

	send(t, named("blog", true), "may be dropped", "{}")
	send(t, named("billing", false), "invoices", "{}")
	if aside, _ := sentAll(t, news); len(aside) != 1 || aside[0] != "invoices" || !watch.seen.Load() {
		t.Errorf("set aside: %q, want the invoice; warned: %t", aside, watch.seen.Load())
	}
}

func TestARelayDoesNotRerouteAnotherServicesMessage(t *testing.T) {
	t.Parallel()
	db, broker := sqlite(t), testkit.NewVirtualHost(t)
	routed := func(name, invoices string) *service.App {
		c := service.Config{Name: name, NoDeclare: true, Router: router.Config{Topics: rabbit.Queues()}}
		c.Router.Topics.RoutingKey = func(topic string) string {
			if topic == "invoices" {
				return invoices
			}
			return topic
		}
		return open(t, db, broker, c)
	}
	ch := plainChannel(t, broker)
	waiting := func(queue string) int {
		q, err := ch.QueueDeclare(queue, true, false, false, false, nil)
		testkit.Must(t, err)
		return q.Messages
	}
	for _, queue := range []string{"mail", "invoices", "invoices.v2", "invoices.v3"} {
		waiting(queue)
	}

	billing := routed("billing", "invoices.v2")
	lead(t, billing)()
	send(t, billing, "invoices", "{}")
	send(t, billing, "mail", "{}")

	shop := routed("shop", "invoices")
	stop := lead(t, shop)
	aside, reasons := sentAll(t, shop)
	stop()
	if len(aside) != 1 || waiting("invoices") != 0 || waiting("mail") != 1 {
		t.Fatalf("set aside: %q; %d invoices in the wrong queue, %d mails", aside, waiting("invoices"), waiting("mail"))
	}
	mentions(t, reasons, `"billing"`, "Owner")

	next := routed("billing", "invoices.v3") // a new release of the writer decides for itself
	testkit.Must(t, next.Outbox().Retry(t.Context(), inbox.Note{Who: "ada", Why: "test"}, 1))
	lead(t, next)
	if aside, _ := sentAll(t, next); len(aside) != 0 || waiting("invoices.v3") != 1 {
		t.Errorf("set aside: %q; %d invoices arrived", aside, waiting("invoices.v3"))
	}
}

func TestCancelKeepsTheTimerOfAnotherService(t *testing.T) {
	t.Parallel()
	onEachStore(t, func(t *testing.T, db inbox.Database) {
		watch := &logWatch{text: "SharesWith"}
		named := func(name string, c outbox.Config) *service.App {
			c.Logger = slog.New(slog.NewTextHandler(watch, nil))
			return open(t, db, service.InProcess, service.Config{Name: name, Outbox: c})
		}
		schedule := func(out *outbox.Outbox) {
			msg, _ := placed.Message(t.Context(), Order{})
			testkit.Must(t, out.In(db.Pool).PublishAt(time.Now().Add(time.Hour), "order-7", "late", msg))
		}
		cancel := func(app *service.App, want int64, left int) {
			t.Helper()
			testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
				out, _ := app.Outbox().Tx(ctx)
				n, err := out.Cancel("order-7")
				if n != want {
					t.Errorf("cancelled %d timers, want %d", n, want)
				}
				return err
			}))
			if n := count(t, db.Pool, "sekali_outbox_later"); n != left {
				t.Fatalf("%d timers are left, want %d", n, left)
			}
		}

		shop, billing := named("shop", outbox.Config{}), named("shop & billing", outbox.Config{})
		schedule(shop.Outbox())
		schedule(billing.Outbox())
		cancel(shop, 1, 1)
		cancel(shop, 0, 1)
		if !watch.seen.Load() {
			t.Error("no warning names the option")
		}

		unnamed, err := outbox.Open(t.Context(), db.Pool, outbox.Config{}) // writes as earlier releases do
		testkit.Must(t, err)
		schedule(unnamed)
		cancel(shop, 1, 1)

		cancel(named("renamed", outbox.Config{SharesWith: []string{"shop & billing"}}), 1, 0)
	})
}

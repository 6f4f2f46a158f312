package middleware_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	client "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheLinesOfTheREADMEStartAndStopWithoutAWarning(t *testing.T) {
	for name, end := range map[string]func(in *instance, cancel context.CancelFunc) error{
		"by the context": func(_ *instance, cancel context.CancelFunc) error { cancel(); return nil },
		"by Close":       func(in *instance, _ context.CancelFunc) error { return in.router.Close() },
		"by Stop":        func(in *instance, _ context.CancelFunc) error { return in.Stop(context.Background()) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.declare("reserved")
			in := s.asInTheREADME(service.Config{})
			entered := make(chan struct{})
			in.handle("stock", "orders", func(msg *message.Message) error {
				close(entered)
				testkit.Poll(testkit.Patience, func() bool { return in.Ready() != nil })
				return errors.Join(in.write(msg), in.emit("reserved", msg))
			})
			in.handle("mail", "refunds", in.write)

			ended, cancel := in.launch()
			defer cancel()
			s.must(in.Ready())
			s.send("orders", "1")
			receive(s, entered)
			s.must(errors.Join(end(in, cancel), receive(s, ended)))

			s.wantBooks("stock 1") // the handler has finished, and its event has left
			s.awaitDepth("reserved_test", 1)
			s.awaitDepth("orders_stock", 0)
			if n := s.log.Count("level=WARN") + s.log.Count("level=ERROR"); n > 0 {
				t.Errorf("the log has %d warnings and errors", n)
			}

			processes, err := in.Inbox().Processes(t.Context())
			s.must(err)
			if slices.ContainsFunc(processes, history.Running) {
				t.Errorf("the instance has not recorded its end, which counts as a crash: %v", processes)
			}
		})
	}
}

func TestTheExampleTakesOverTheQueuesOfWatermillAMQP(t *testing.T) {
	s := newShop(t)
	s.declare("reserved")
	s.must(open(s, amqp.NewSubscriber, s.config("shop")).SubscribeInitialize("orders"))
	dbURL := testkit.NewPostgresDatabase(t)
	db := testkit.Pool(t, "postgres", dbURL)
	testkit.Exec(t, db, "CREATE TABLE stock AS SELECT 'apple' AS item, 100 AS n")
	for _, id := range []string{"1", "2", "1", "2", "3"} {
		s.publish("orders", client.Publishing{Body: []byte("apple"), Headers: client.Table{amqp.DefaultMessageUUIDHeaderKey: id}})
	}

	stop := testkit.Run(t, func(ctx context.Context) error { return runShop(ctx, dbURL, s.config("shop"), nil) }, nil)
	s.awaitDepth("reserved_test", 3)
	stop()

	if n := testkit.Count(t, db, "SELECT n FROM stock"); n != 97 {
		t.Errorf("the stock is %d, want 97", n)
	}
}

func TestRunHandlersAddsHandlersWithClaims(t *testing.T) {
	s := newShop(t)
	s.declare("reserved")
	in := s.asInTheREADME(service.Config{
		Alongside: []string{"stock"}, Handlers: map[string]service.HandlerConfig{"stock": {Options: service.Options{Concurrency: 2}}},
	})
	in.start()

	var fixed atomic.Bool
	addStock := func() *message.Handler {
		return in.router.AddHandler("stock", "orders", in.subscriber("stock"), "reserved", in.publisher,
			func(msg *message.Message) ([]*message.Message, error) {
				if err := in.write(msg); err != nil && !fixed.Load() {
					return nil, err
				}
				return []*message.Message{message.NewMessage(watermill.NewUUID(), nil)}, nil
			})
	}
	handler := addStock()
	hidesErrors := around(func(_ *message.Message, next func() error) error {
		_ = next()
		return nil
	})
	in.handle("mail", "orders", in.write).AddMiddleware(hidesErrors)
	s.must(in.router.RunHandlers(t.Context()))

	s.send("orders", "1", "1", "broken") // the queues exist when RunHandlers returns
	in.letters(2)
	s.awaitDepth("reserved_test", 1)
	s.wantBooks("mail 1, stock 1")

	handler.Stop()
	receive(s, handler.Stopped())
	testkit.Until(t, "operators see that the handler has ended", func() bool {
		processes, err := in.Inbox().Processes(t.Context())
		s.must(err)
		return !slices.ContainsFunc(processes, func(p inbox.Process) bool { return p.Consumer == "stock" && history.Running(p) })
	})
	s.must(in.Ready())
	fixed.Store(true)
	addStock()
	s.must(in.router.RunHandlers(t.Context()))

	s.send("orders", "1")
	in.redrive()
	s.awaitDepth("reserved_test", 2)
	s.wantBooks("mail 1, stock 1, stock broken")
}

func TestRunHandlersReturnsARefusal(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", in.write)
	in.start()

	late := in.handle("late", "orders", in.write)
	late.AddMiddleware(retry)
	testkit.Says(t, fmt.Sprint(in.router.RunHandlers(t.Context())), `["late"]`, "Retry cannot repeat")
	s.must(in.Ready())

	late.AddMiddleware(in.Middleware)
	s.must(in.router.RunHandlers(t.Context()))
	s.send("orders", "1", "1", "2")
	s.awaitRows("effects WHERE id = '2'", 2)
	s.wantBooks("late 1, late 2, stock 1, stock 2")
}

func TestLaterPluginsMayAddHandlersButNoMiddleware(t *testing.T) {
	s := newShop(t)
	refused := s.asInTheREADME(service.Config{})
	refused.handle("stock", "orders", refused.write)
	refused.router.AddPlugin(func(r *message.Router) error {
		r.AddMiddleware(stock.CorrelationID)
		return nil
	})
	ended, cancel := refused.launch()
	defer cancel()
	testkit.Says(t, fmt.Sprint(receive(s, ended)), "add that plugin before Attach")

	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", in.write)
	in.router.AddPlugin(func(*message.Router) error {
		in.handle("mail", "orders", in.write)
		return nil
	})
	in.start()
	s.send("orders", "1")
	s.awaitRows("processed_messages", 2)
}

func TestAttachRefusesARouterThatItCannotTakeApart(t *testing.T) {
	s := newShop(t)
	router := message.NewDefaultRouter(nil)
	router.AddMiddleware(retry)
	_, err := middleware.Attach(t.Context(), router, s.database, service.Config{Name: "shop"})
	testkit.Says(t, fmt.Sprint(err), "right after message.NewRouter")

	testkit.Says(t, fmt.Sprint(s.attach(service.Config{}).Run(t.Context())), "call router.Run")
}

func TestRunDoesNotReturnNilWhenTheServiceFails(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", in.write)

	// Another service's relay sends this outbox to another broker.
	other, err := service.Open(t.Context(), s.database, s.url, service.Config{Name: "other", Logger: s.log.Logger()})
	s.must(err)
	defer other.Close()
	s.must(other.Start(t.Context()))
	testkit.Until(t, "the other relay leads", func() bool {
		target, _ := other.Outbox().Target(t.Context())
		return target != ""
	})

	ended, cancel := in.launch()
	testkit.Says(t, fmt.Sprint(in.Wait()), "another relay")
	if !in.router.IsRunning() { // the relay was faster than the start
		testkit.Says(t, fmt.Sprint(receive(s, ended)), "another relay")
		cancel()
		return
	}

	s.log.Line(t, "the service has ended", "restart the process")
	testkit.Says(t, fmt.Sprint(in.Ready()), "another relay")
	if len(ended) > 0 {
		t.Errorf("Run has returned %v", <-ended)
	}
	cancel()
	s.must(receive(s, ended))
}

// A program may only log the error of its router's Run, and go on serving requests.
func TestNoEventBypassesTheOutboxAfterARefusedStart(t *testing.T) {
	s := newShop(t)
	in := s.asInTheREADME(service.Config{})
	in.handle("stock", "orders", in.write)
	config := s.config("")
	config.Publish.ConfirmDelivery = true
	lossy := in.Publisher("lossy", open(s, amqp.NewPublisher, config))
	in.wantRefusal("no queue takes")

	err := lossy.Publish("unread", message.NewMessageWithContext(service.AllowPool(t.Context()), "1", nil))
	testkit.Says(t, fmt.Sprint(err), "was not sent", "no queue takes")
}

func TestCloseStopsARouterThatStillRuns(t *testing.T) {
	s := newShop(t)
	s.declare("reserved")
	in := s.asInTheREADME(service.Config{})
	began := make(chan struct{})
	in.handle("stock", "orders", func(msg *message.Message) error {
		close(began)
		testkit.Until(t, "the service stops", func() bool { return in.Ready() != nil })
		return errors.Join(in.write(msg), in.emit("reserved", msg))
	})
	ended, cancel := in.launch()
	defer cancel()

	s.send("orders", "1")
	receive(s, began)
	s.must(in.Close())

	s.wantBooks("stock 1")
	s.awaitDepth("reserved_test", 1)
	s.must(receive(s, ended))
	if n := s.log.Count("level=ERROR"); n > 0 {
		t.Errorf("the log has %d errors", n)
	}
}

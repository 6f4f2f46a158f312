//go:build long

package move

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	stock "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// chain has the handlers that an order passes. Each reads the topic of its name.
var chain = []string{"stock", "invoice", "mail"}

func TestAnApplicationConvertsStepByStepAndReturnsToPlainWatermill(t *testing.T) {
	w := newPlainWorld(t)
	running := w.deploy("before")
	stopTraffic := w.traffic()
	defer stopTraffic()
	replace := func(next *instance) {
		w.awaitTraffic(next)
		running.stop()
		running = next
	}

	w.awaitTraffic(running)
	replace(w.deploy("one", "stock"))
	w.order("retry")
	w.awaitStatus("Left in shop: 1 retry, 0 letters")
	replace(w.deploy("all", chain...))
	for _, kind := range []string{"retry", "retry", "dead", "dead", "timer"} {
		w.order(kind)
	}
	w.awaitStatus("Left in shop: 3 retries, 2 letters", "1 timer")

	last := w.deploy("idle", chain...) // step 1
	replace(w.deploy("after"))         // step 2
	w.awaitStatus("Left in shop: 3 retries, 2 letters, 0 events, 1 timer")
	if warnings := last.log.String(); warnings != "" {
		t.Errorf("the idle instance warns: %s", warnings)
	}

	w.exec("DELETE FROM faults") // step 3
	w.change("inbox", "retry-now", "stock")
	w.change("dlq", "redrive", "--queue", "stock", "--yes")
	w.awaitStatus("Left in shop: 0 retries, 0 letters, 0 events, 1 timer")
	w.exec("UPDATE sekali_outbox_later SET send_at = created_at")

	w.awaitStatus("Left in shop: no retries, letters, events or timers") // step 4
	last.stop()
	w.awaitTraffic(running)
	stopTraffic()
	w.auditChain()
}

func newPlainWorld(t *testing.T) *world {
	w := &world{t: t, dsn: testkit.NewPostgresDatabase(t)}
	w.url = testkit.NewVirtualHost(t)
	t.Chdir("../..")
	w.cli = release.BuildInModule(t, release.Checkout, "github.com/sekali-mq/sekali/cmd/sekali", "")
	w.db = testkit.Pool(t, "postgres", w.dsn)
	w.exec("CREATE TABLE effects (kind text, id text, role text, converted bool)", "CREATE TABLE faults (subject text, permanent bool)")

	producer := w.publisher()
	t.Cleanup(func() { producer.Close() })
	w.publish = func(order string) error {
		if kind, _, _ := strings.Cut(order, "-"); kind == "retry" || kind == "dead" { // they fail until the faults are deleted
			w.exec(fmt.Sprintf("INSERT INTO faults VALUES ('%s', %t)", order, kind == "dead"))
		}
		return producer.Publish("stock", message.NewMessage(order, []byte(order)))
	}

	return w
}

func (w *world) amqp() stock.Config {
	config := stock.NewDurableQueueConfig(w.url)
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	config.Publish.ConfirmDelivery = true
	config.Publish.ChannelPoolSize = 4

	return config
}

func (w *world) publisher() message.Publisher {
	p, err := stock.NewPublisher(w.amqp(), watermill.NopLogger{})
	testkit.Must(w.t, err)

	return p
}

func (w *world) subscriber(role string) message.Subscriber {
	if role == "idle" {
		return idle{}
	}
	s, err := stock.NewSubscriber(w.amqp(), watermill.NopLogger{})
	testkit.Must(w.t, err)

	return s
}

// instance is one release of the application. All its handlers share db and events.
type instance struct {
	role      string
	converted []string
	app       *service.App // nil if no handler is converted
	db        *sql.DB
	events    message.Publisher
	log       testkit.Log
	stop      func()
}

func (w *world) deploy(role string, converted ...string) *instance {
	t := w.t
	in := &instance{role: role, converted: converted, db: testkit.Pool(t, "postgres", w.dsn), events: w.publisher()}
	in.log.Level = slog.LevelWarn
	plain, err := message.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(t, err)

	if len(converted) > 0 {
		config := service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day, Lane: service.NoLane, Logger: in.log.Logger()}
		config.AllowLoss = service.LossUnrouted
		config.Router.Stack.Delays = []time.Duration{time.Hour}
		in.app, err = service.Open(t.Context(), pginbox.Database(in.db, pginbox.Config{}), service.Watermill, config)
		testkit.Must(t, err)
		in.db = in.app.DB()
		in.events = in.app.Publisher("events", in.events)
		plain.AddMiddleware(allowPool)

		router, err := in.app.NewRouter(message.RouterConfig{}, nil)
		testkit.Must(t, err)
		in.add(router, w.subscriber(role), converted)
		testkit.Must(t, in.app.Start(t.Context()))
	}

	var runs sync.WaitGroup
	if rest := chain[len(converted):]; len(rest) > 0 {
		in.add(plain, w.subscriber(role), rest)
		runs.Go(func() { plain.Run(context.Background()) })
		<-plain.Running()
	}

	in.stop = sync.OnceFunc(func() {
		testkit.Must(t, plain.Close())
		runs.Wait()
		if in.app != nil {
			testkit.Must(t, in.app.Close())
		}
		if in.log.Count("refused") > 0 {
			t.Errorf("%s has logged a refusal:\n%s", role, &in.log)
		}
	})
	t.Cleanup(in.stop)

	return in
}

func (in *instance) add(router *message.Router, from message.Subscriber, handlers []string) {
	for _, name := range handlers {
		switch name {
		case "stock":
			router.AddConsumerHandler(name, name, from, in.reserve)
		case "invoice":
			router.AddHandler(name, name, from, "mail", in.events, func(msg *message.Message) ([]*message.Message, error) {
				return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, in.write(msg)
			})
		default:
			router.AddConsumerHandler(name, name, from, in.write)
		}
	}
}

func (in *instance) write(msg *message.Message) error {
	handler := message.HandlerNameFromCtx(msg.Context())
	_, err := in.db.ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1, $2, $3, $4)",
		handler, string(msg.Payload), in.role, slices.Contains(in.converted, handler))

	return err
}

func (in *instance) reserve(msg *message.Message) error {
	ctx := msg.Context()
	if err := in.write(msg); err != nil {
		return err
	}

	var permanent bool
	err := in.db.QueryRowContext(ctx, "SELECT permanent FROM faults WHERE subject = $1", string(msg.Payload)).Scan(&permanent)
	switch {
	case permanent:
		return service.Permanent(errors.New("no such item"))
	case !errors.Is(err, sql.ErrNoRows):
		return errors.Join(errors.New("not yet"), err)
	case strings.HasPrefix(msg.UUID, "timer"):
		return service.Topic[[]byte]{Name: "invoice"}.PublishAt(ctx, in.app, time.Now().Add(time.Hour), "", msg.Payload)
	}

	return in.events.Publish("invoice", message.NewMessageWithContext(ctx, watermill.NewUUID(), msg.Payload))
}

// awaitTraffic returns when each handler of an instance has had further orders.
func (w *world) awaitTraffic(in *instance) {
	for _, handler := range chain {
		rows := fmt.Sprintf("effects WHERE kind = '%s' AND role = '%s'", handler, in.role)
		w.await(rows, w.count(rows)+2)
	}
}

func (w *world) awaitStatus(texts ...string) {
	w.t.Helper()
	var out string
	found := testkit.Poll(testkit.Patience, func() bool {
		out, _ = w.sekali("status")
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) })
	})
	if !found {
		w.t.Fatalf("status does not say %q:\n%s", texts, out)
	}
}

// auditChain wants each effect. Only a plain router may repeat one: its shutdown returns the running messages.
func (w *world) auditChain() {
	w.await("(SELECT DISTINCT kind, id FROM effects) e", len(chain)*len(w.orders))

	const repeated = "(SELECT id FROM effects GROUP BY id HAVING count(*) > 3 AND %s) e"
	const byPlainRouter = "bool_or(NOT converted AND role <> 'after')"
	const stoppedPlainHandlers = 5
	excused := w.count(fmt.Sprintf(repeated, byPlainRouter))
	if n := w.count(fmt.Sprintf(repeated, "NOT "+byPlainRouter)); n > 0 || excused > stoppedPlainHandlers {
		w.t.Errorf("%d orders have a repeated effect, and %d more after the shutdown of a plain router", n, excused)
	}
	if n := w.count("effects WHERE role = 'idle'"); n != 5 {
		w.t.Errorf("the idle instance has %d effects, want those of 3 retries and 2 letters", n)
	}
	w.t.Logf("%d orders, %d effects", len(w.orders), w.count("effects"))
}

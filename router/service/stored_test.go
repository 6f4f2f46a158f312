package service_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// orderEvent is the nth event of an order. No header has that number.
type orderEvent struct {
	Order string `json:"order,omitempty"`
	N     int    `json:"n"`
}

var (
	orderEvents = service.Topic[orderEvent]{Name: "orders"}
	byOrder     = service.Options{Lane: "json:/order"}
	errNoStock  = errors.New("the warehouse does not answer")
)

// storedShop has the servers of a service on RabbitMQ. Its retries wait until the test runs them.
type storedShop struct {
	*testing.T

	broker string
	raw    *amqp.Channel
	dsn    string
	db     *sql.DB
	log    *testkit.Log
	config service.Config

	failing sync.Map // the orderEvent values whose handler fails, as keys
}

func newStoredShop(t *testing.T) *storedShop {
	s := &storedShop{T: t, broker: testkit.NewVirtualHost(t), log: new(testkit.Log)}
	s.raw = testkit.Channel(t, s.broker)
	testkit.Must(t, s.raw.Confirm(false))
	s.dsn = testinbox.NewServiceSource(t, "postgres")
	s.db = testkit.Pool(t, "postgres", s.dsn)
	testkit.Exec(t, s.db, "CREATE TABLE effects (seq SERIAL, event TEXT)")
	s.config = service.Config{
		Name: "shop", Concurrency: 4, Keep: 30 * service.Day, Logger: s.log.Logger(),
		Router: router.Config{Stack: middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Hour}}},
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log:\n%.8000s", s.log)
		}
	})

	return s
}

func (s *storedShop) open() *service.App {
	return open(s.T, pginbox.Database(s.db, pginbox.Config{}), s.broker, s.config)
}

func (s *storedShop) start(o service.Options) (app *service.App, stop func()) {
	app = s.open()
	service.Handle(app, orderEvents, s.book, o)

	return app, start(s.T, app)
}

func (s *storedShop) book(ctx context.Context, e orderEvent) error {
	if _, fails := s.failing.Load(e); fails {
		return errNoStock
	}
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, "INSERT INTO effects (event) VALUES ($1)", fmt.Sprint(e.Order, e.N))
	}

	return err
}

func (s *storedShop) publish(exchange, key string, p amqp.Publishing) {
	confirm, err := s.raw.PublishWithDeferredConfirm(exchange, key, true, false, p)
	testkit.Must(s, err)
	if !confirm.Wait() {
		s.Fatal("the broker has refused a message")
	}
}

func (s *storedShop) send(events ...orderEvent) {
	for _, e := range events {
		body, err := json.Marshal(e)
		testkit.Must(s, err)
		s.publish("", orderEvents.Name, amqp.Publishing{MessageId: fmt.Sprint(e.Order, e.N), Body: body})
	}
}

func (s *storedShop) await(rows int, table string) {
	s.Helper()
	until(s.T, fmt.Sprint(table, " has ", rows, " rows"), func() bool { return count(s.T, s.db, table) == rows })
}

// repair lets all events succeed, and makes their retries due.
func (s *storedShop) repair() {
	s.failing.Clear()
	testkit.Exec(s, s.db, "UPDATE sekali_queued SET due_at = now() WHERE behind = 0 AND holder = '' AND held_for IS NULL")
}

func (s *storedShop) wantEffects(want string) {
	s.Helper()
	s.await(len(strings.Fields(want)), "effects")

	var got string
	testkit.Must(s, s.db.QueryRow("SELECT string_agg(event, ' ' ORDER BY seq) FROM effects").Scan(&got))
	if got != want {
		s.Errorf("the effects are %q, want %q", got, want)
	}
}

func (s *storedShop) consumers() int {
	q, err := s.raw.QueueDeclarePassive(orderEvents.Name, true, false, false, false, nil)
	testkit.Must(s, err)
	return q.Consumers
}

func (s *storedShop) wantQueues(want ...string) {
	s.Helper()
	if got := testkit.Queues(s, s.broker); !slices.Equal(got, want) {
		s.Errorf("the broker has the queues %q, want %q", got, want)
	}
}

func TestAServiceNeedsNoRetryQueuesAndNoWarning(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	producer := s.open()
	start(t, producer)
	testkit.Must(t, producer.InTx(t.Context(), func(ctx context.Context) error {
		return orderEvents.Publish(ctx, producer, orderEvent{"a", 1})
	}))
	s.await(0, "sekali_outbox")

	s.start(byOrder)
	s.wantEffects("a1")
	s.wantQueues("orders", "orders.dlq")
	if s.log.Count("level=WARN")+s.log.Count("level=ERROR") > 0 {
		t.Error("the start warns")
	}
}

func TestAProducerThatKnowsNoLanesAddsNoQueues(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	s.config.Name = "checkout"
	producer := open(t, sqlite(t), s.broker, s.config)
	start(t, producer)
	testkit.Must(t, producer.InTx(t.Context(), func(ctx context.Context) error {
		return orderEvents.Publish(ctx, producer, orderEvent{"a", 1})
	}))

	s.wantEffects("a1")
	s.wantQueues("orders", "orders.dlq")
}

func TestARetryAndAMessageBehindItArriveAsTheyWereSent(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.config.NoDeclare = true
	testkit.Declare(t, s.raw, nil, orderEvents.Name)
	testkit.Must(t, s.raw.QueueBind(orderEvents.Name, "order.#", "amq.topic", false, nil))

	var mu sync.Mutex
	seen := make(map[int][]map[string]string)
	app := s.open()
	options := byOrder
	options.Key = "header:number" // as text, the byte array would be another key
	options.Middleware = service.MiddlewareFunc(func(ctx context.Context, in service.Incoming, next func(context.Context) error) error {
		var e orderEvent
		testkit.Must(t, json.Unmarshal(in.Messages[0].Payload, &e))
		metadata := maps.Clone(in.Messages[0].Metadata)
		maps.DeleteFunc(metadata, func(name, _ string) bool { return strings.HasPrefix(name, "sekali-") })

		mu.Lock()
		seen[e.N] = append(seen[e.N], metadata)
		mu.Unlock()
		return next(ctx)
	})
	service.Handle(app, orderEvents, s.book, options)
	start(t, app)

	user, err := amqp.ParseURI(s.broker)
	testkit.Must(t, err)
	send := func(n int) {
		s.publish("amq.topic", "order.placed", amqp.Publishing{
			Body: fmt.Appendf(nil, `{"order":"a","n":%d}`, n), UserId: user.Username, Expiration: "3600000", Priority: 3,
			ContentType: "application/json", CorrelationId: "c", Type: "t", AppId: "shop", Timestamp: time.Unix(1e9, 0),
			Headers: amqp.Table{"number": int16(n), "price": amqp.Decimal{Scale: 2, Value: 1999}, "list": []any{"x"}},
		})
	}
	s.failing.Store(orderEvent{"a", 1}, nil)
	send(1)
	send(2)
	s.await(2, "sekali_queued")
	s.repair()
	s.wantEffects("a1 a2")

	mu.Lock()
	defer mu.Unlock()
	first := seen[1][0]
	if retry := seen[1][len(seen[1])-1]; !maps.Equal(retry, first) {
		t.Errorf("the retry has %v, and the first delivery had %v", retry, first)
	}
	first["number"] = "2"
	if behind := seen[2][0]; !maps.Equal(behind, first) {
		t.Errorf("the message behind it has %v, want %v", behind, first)
	}
}

func TestALaneWaitsForItsRetryOnAnotherTeamsQueue(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"classic", "quorum"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			owner := s.broker
			testkit.Declare(t, s.raw, amqp.Table{"x-queue-type": kind}, orderEvents.Name)
			s.broker = testkit.NewUser(t, owner, "", "", "^orders$")
			s.config.NoDeclare = true

			_, stopFirst := s.start(byOrder)
			s.start(byOrder)
			if n := s.consumers(); n != 1 {
				t.Errorf("%d instances consume", n)
			}

			s.failing.Store(orderEvent{"a", 1}, nil)
			s.send(orderEvent{"a", 1}, orderEvent{"a", 2}, orderEvent{"b", 1})
			s.wantEffects("b1")
			stopFirst()
			s.send(orderEvent{"a", 3}, orderEvent{"b", 2})
			s.wantEffects("b1 b2")
			s.await(3, "sekali_queued")

			s.repair()
			s.wantEffects("b1 b2 a1 a2 a3")
			s.broker = owner
			s.wantQueues("orders")
		})
	}
}

func TestALaneWaitsForItsRetryInProcess(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.broker = service.InProcess
	app, _ := s.start(byOrder)

	s.failing.Store(orderEvent{"a", 1}, nil)
	for _, e := range []orderEvent{{"a", 1}, {"a", 2}, {"b", 1}} {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return orderEvents.Publish(ctx, app, e) }))
	}
	s.wantEffects("b1")
	s.repair()
	s.wantEffects("b1 a1 a2")
}

func TestAMessageWithoutALaneIsADeadLetterThatNamesTheRule(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	s.send(orderEvent{N: 1}, orderEvent{"a", 1})
	s.wantEffects("a1")
	s.await(1, "sekali_dead_letters")
	s.log.Line(t, "dead letter", "Options.Lane", "message-id")
}

func TestMessagesNearTheDeliveryLimitKeepTheirOrder(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.config.NoDeclare = true
	testkit.Declare(t, s.raw, amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 12}, orderEvents.Name)
	s.send(orderEvent{"a", 1}, orderEvent{"a", 2})
	for range 11 {
		ch := testkit.Channel(t, s.broker)
		deliveries, err := ch.Consume(orderEvents.Name, "", false, false, false, false, nil)
		testkit.Must(t, err)
		<-deliveries
		<-deliveries
		testkit.Must(t, ch.Close())
	}
	s.send(orderEvent{"a", 3})

	// Without the table, two more stops would drop the first two messages, and copies would follow the third.
	var open atomic.Bool
	app := s.open()
	service.Handle(app, orderEvents, func(ctx context.Context, e orderEvent) error {
		until(t, "the handler may run", open.Load)
		return s.book(ctx, e)
	}, byOrder)
	start(t, app)
	until(t, "the two messages are stored", func() bool { return count(t, s.db, "sekali_queued") >= 2 })

	open.Store(true)
	s.wantEffects("a1 a2 a3")
}

// declareWithRetryQueues declares the queues that a router or an earlier release has.
func (s *storedShop) declareWithRetryQueues() {
	conn, err := rabbit.NewConnection(s.broker, rabbit.ConnectionConfig{Logger: s.log.Logger()})
	testkit.Must(s, err)
	b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	testkit.Must(s, err)
	defer b.Close()

	declarer, _ := broker.As[broker.Declarer](b)
	testkit.Must(s, declarer.Declare(s.Context(), orderEvents.Name, orderEvents.Name))
}

func TestTheOldQueuesAreCollectedAndCanBeDeleted(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.declareWithRetryQueues()

	_, stop := s.start(byOrder)
	if s.log.Count("exists with other arguments") > 0 {
		t.Error("the start warns of Sekali's own queue")
	}
	stop()

	s.config.NoDeclare = true
	app, _ := s.start(byOrder)
	death := amqp.Table{"queue": "orders", "reason": "delivery_limit", "count": int64(1), "time": time.Now()}
	s.publish("", "orders.dlq", amqp.Publishing{MessageId: "old", Headers: amqp.Table{"x-death": []any{death}}})
	s.await(1, "sekali_dead_letters")

	_, err := s.raw.QueueDelete("orders.dlq", false, false, false)
	testkit.Must(t, err)
	s.log.Line(t, "dead letters wait only in the database")
	s.send(orderEvent{N: 1})
	s.await(2, "sekali_dead_letters")
	testkit.Must(t, app.Ready())
}

func TestTheStartNamesWhatCanReorderMessages(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		args    amqp.Table
		options service.Options
	}{
		"x-max-priority":                   {amqp.Table{"x-max-priority": 5}, byOrder},
		"x-delivery-limit below 3":         {amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 2}, byOrder},
		"not through the loss of a broker": {amqp.Table{"x-queue-type": "quorum"}, byOrder},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			s := newStoredShop(t)
			s.config.NoDeclare = true
			testkit.Declare(t, s.raw, c.args, orderEvents.Name)
			s.start(c.options)
			if s.log.Count(want) != 1 {
				t.Error("the log does not have it once")
			}
		})
	}
}

func TestTheStartNamesThePriorityOfProducersOnlyWhereItReordersALane(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.start(byOrder)

	// The broker itself shows whether a message without a priority ranks above a low one. 4.2 treats 1 as it does 0.
	testkit.Declare(t, s.raw, amqp.Table{"x-queue-type": "quorum"}, "trial")
	s.publish("", "trial", amqp.Publishing{MessageId: "low", Priority: 1})
	s.publish("", "trial", amqp.Publishing{MessageId: "none"})
	overtakes := testkit.Take(t, s.raw, "trial").MessageId == "none"

	if named := s.log.Count("setPriority(null)") > 0; named != overtakes {
		t.Errorf("a message without a priority overtakes: %t; the start names the setting: %t", overtakes, named)
	}
}

func TestASecondConsumerOfAQueueWithLanesIsReported(t *testing.T) {
	t.Parallel()
	s := newStoredShop(t)
	s.config.NoDeclare = true
	testkit.Declare(t, s.raw, nil, orderEvents.Name)
	app, _ := s.start(byOrder)

	_, err := testkit.Channel(t, s.broker).Consume(orderEvents.Name, "", false, false, false, false, nil)
	testkit.Must(t, err)
	s.log.Line(t, "a stall has begun", "second consumer")
	testkit.Must(t, app.Ready())
}

func TestLaneIsRefusedWithTheNameOfWhatWorks(t *testing.T) {
	t.Parallel()
	numbered := byOrder
	numbered.Order = new(order.Config)

	for want, c := range map[string]struct {
		broker  string
		options service.Options
	}{
		"set Options.Order": {"stomp://127.0.0.1:1", byOrder},
		"remove Lane":       {service.InProcess, numbered},
		"Lane: ":            {service.InProcess, service.Options{Lane: "order"}},
	} {
		app := open(t, sqlite(t), c.broker, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
		service.Handle(app, orderEvents, func(context.Context, orderEvent) error { return nil }, c.options)
		if err := app.Run(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

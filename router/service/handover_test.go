package service_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// entryPoint makes an instance whose handler calls run for each message of the queue.
type entryPoint struct {
	queue string
	open  func(s *storedShop, arguments amqp.Table, run func(ctx context.Context, body string) error) *service.App
}

var (
	typedHandler = entryPoint{"orders", func(s *storedShop, arguments amqp.Table, run func(context.Context, string) error) *service.App {
		s.config.NoDeclare = true
		testkit.Declare(s, s.raw, arguments, "orders")
		app := s.open()
		service.Handle(app, service.Topic[[]byte]{Name: "orders"}, func(ctx context.Context, body []byte) error {
			return run(ctx, string(body))
		}, service.Options{})
		return app
	}}
	ownSubscriber   = watermillHandler("sekaliamqp")
	stockSubscriber = watermillHandler("stock")
)

func watermillHandler(kind string) entryPoint {
	return entryPoint{"orders_shop", func(s *storedShop, arguments amqp.Table, run func(context.Context, string) error) *service.App {
		return s.withSubscriber(amqpSubscriber(s.T, kind, s.broker, "shop", arguments), run)
	}}
}

func (s *storedShop) withSubscriber(sub message.Subscriber, run func(context.Context, string) error) *service.App {
	config := s.config
	if config.Lane == nil {
		config.Lane = service.NoLane
	}
	app := open(s.T, pginbox.Database(s.db, pginbox.Config{}), service.Watermill, config)
	r, err := app.NewRouter(message.RouterConfig{}, nil)
	testkit.Must(s, err)
	r.AddConsumerHandler("book", "orders", sub, func(msg *message.Message) error { return run(msg.Context(), string(msg.Payload)) })

	return app
}

// sendTo publishes messages whose IDs are their bodies.
func (s *storedShop) sendTo(queue string, ids ...string) {
	for _, id := range ids {
		s.publish("", queue, amqp.Publishing{MessageId: id, Headers: amqp.Table{"_watermill_message_uuid": id}, Body: []byte(id)})
	}
}

func TestAStoppingInstanceHandsOverAllThatItHasNotStarted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		entryPoint
		returned bool // the queue has taken the messages back before, so they leave through the table
	}{
		"typed":              {typedHandler, false},
		"typed/returned":     {typedHandler, true},
		"watermill":          {ownSubscriber, false},
		"watermill/returned": {ownSubscriber, true},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "watermill/returned" { // its busy workers delay the move to the table by some seconds
				testkit.FullOnly(t)
			}
			t.Parallel()
			const workers, messages = 2, 4
			s := newStoredShop(t)
			s.config.Concurrency = workers
			quorum := amqp.Table{"x-queue-type": "quorum"}

			finish := make(chan struct{})
			started := make(chan string, messages)
			first := c.open(s, quorum, func(_ context.Context, id string) error {
				started <- id
				<-finish
				return nil
			})
			s.sendTo(c.queue, "1", "2", "3", "4")
			if c.returned {
				s.returnAll(c.queue, messages)
			}

			stop := start(t, first)
			var stopping sync.WaitGroup
			defer stopping.Wait()
			defer close(finish)
			until(t, "the first instance has all messages", func() bool { return len(started) == workers && s.waiting(c.queue) == 0 })

			start(t, c.open(s, quorum, func(context.Context, string) error { return nil }))
			stopping.Go(stop)
			s.await(messages-workers, "processed_messages")
			if n := s.log.Count("CloseTimeout"); n > 0 {
				t.Error("the messages have left only after the running handlers were abandoned")
			}
		})
	}
}

func (s *storedShop) waiting(queue string) int {
	q, err := s.raw.QueueDeclarePassive(queue, true, false, false, false, nil)
	testkit.Must(s, err)
	return q.Messages
}

// returnAll takes the messages of a queue, and gives them back.
func (s *storedShop) returnAll(queue string, n int) {
	ch := testkit.Channel(s, s.broker)
	deliveries, err := ch.Consume(queue, "", false, false, false, false, nil)
	testkit.Must(s, err)
	for range n {
		<-deliveries
	}
	testkit.Must(s, ch.Close())
	until(s.T, "the messages are back", func() bool { return s.waiting(queue) == n })
}

func TestLettersKeepTheirOrderThroughARefusalAndARestart(t *testing.T) {
	t.Parallel()
	const letters, refused = 18, 11
	s := newStoredShop(t)
	s.config.Router.PassDeadLetters = true
	options := service.Options{Lane: "json:/order", MaxAttempts: 1}
	app := s.open()
	service.Handle(app, orderEvents, func(context.Context, orderEvent) error { return service.Permanent(errNoStock) }, options)
	testkit.Exec(t, s.db, fmt.Sprintf(`CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		IF position('"n":%d}' IN encode(NEW.body, 'escape')) > 0 THEN RAISE disk_full; END IF; RETURN NEW; END $$`, refused))
	stop := start(t, app)
	testkit.Exec(t, s.db, "CREATE TRIGGER refuse BEFORE INSERT ON sekali_dead_letters FOR EACH ROW EXECUTE FUNCTION refuse()")

	var want []string
	for n := 1; n <= letters; n++ {
		s.send(orderEvent{"a", n})
		want = append(want, strconv.Itoa(n))
	}
	s.await(refused-1, "sekali_dead_letters")
	s.await(letters-refused+1, "sekali_queued WHERE holder <> ''")
	stop()

	testkit.Exec(t, s.db, "DROP TRIGGER refuse ON sekali_dead_letters")
	s.start(options)
	s.await(letters, "sekali_dead_letters")

	var got string
	const numbers = "SELECT string_agg(encode(body, 'escape')::json->>'n', ' ' ORDER BY id) FROM sekali_dead_letters"
	testkit.Must(t, s.db.QueryRow(numbers).Scan(&got))
	if got != strings.Join(want, " ") {
		t.Errorf("the letters were collected as %s", got)
	}
}

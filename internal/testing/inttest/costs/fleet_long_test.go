//go:build long && !race

package costs

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wmamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	fleetSize     = 5
	fleetHandlers = 20
	fleetBusy     = 2
)

// fleet is several instances of one service, each with the README's pool, on a PostgreSQL with its default limit.
type fleet struct {
	*testing.T

	transport transport
	source    string
	books     *sql.DB
	log       testkit.Log
	outage    atomic.Bool
	failures  atomic.Int64
	sent      atomic.Int64
	peak      atomic.Int64 // of the server's connections in this phase
}

// transport connects a fleet to its broker.
type transport struct {
	url         string
	addHandlers func(app *service.App, handle func(context.Context, int) error) error
	send        func(topic, number int) error
}

func TestAFleetFitsTheDefaultConnectionLimit(t *testing.T) {
	for name, connect := range map[string]func(*testing.T) transport{"kafka": onKafka, "watermill": onStockAMQP} {
		t.Run(name, func(t *testing.T) {
			server := testkit.Start(t, postgres)
			testkit.Exec(t, testkit.Pool(t, postgres, server.URL()), "ALTER SYSTEM SET max_connections = 100")
			server.Restart()

			f := &fleet{T: t, transport: connect(t), source: server.NewDatabase()}
			f.books = testkit.PoolOf(t, 1, postgres, f.source)
			testkit.Exec(t, f.books, "CREATE TABLE effects (number INT)")
			f.play()

			log, err := os.ReadFile(server.Log())
			testkit.Must(t, err)
			if refused := strings.Count(string(log), "too many clients"); refused > 0 {
				t.Errorf("the server has refused %d connections", refused)
			}
			effects := f.count("SELECT count(*) FROM effects")
			t.Logf("%d messages were sent twice, and have %d effects", f.sent.Load(), effects)
			if effects != f.sent.Load() {
				t.Error("the books are wrong")
			}
		})
	}
}

func (f *fleet) play() {
	defer f.repeat(f.noteConnections)()

	stops := make([]func(), fleetSize)
	errs := make([]error, fleetSize)
	var starting sync.WaitGroup
	for i := range stops {
		starting.Go(func() { stops[i], errs[i] = f.start() })
	}
	starting.Wait()
	testkit.Must(f, errors.Join(errs...))
	endTraffic := f.repeat(f.sendNext)
	defer endTraffic()
	testkit.Until(f, "traffic", func() bool { return f.sent.Load() > 100 })
	f.catchUp("a simultaneous start")

	f.outage.Store(true)
	testkit.Until(f, "retries", func() bool { return f.failures.Load() > 300 })
	f.outage.Store(false)
	f.catchUp("an outage of the provider")

	for i, stopOld := range stops {
		var err error
		stops[i], err = f.start()
		testkit.Must(f, err)
		stopOld()
	}
	endTraffic()
	f.catchUp("a rolling deploy")

	for _, stop := range stops {
		stop()
	}
}

func (f *fleet) start() (stop func(), err error) {
	db := testkit.Pool(f, postgres, f.source)
	db.SetMaxIdleConns(8)

	config := service.Config{Name: "shop", Concurrency: 1, Migrate: true, Keep: 30 * service.Day, Logger: f.log.Logger()}
	config.Router.Stack.Delays = []time.Duration{3 * time.Second}
	if f.transport.url == service.Watermill {
		config.Lane = service.NoLane
	}
	app, err := service.Open(f.Context(), pginbox.Database(db, pginbox.Config{}), f.transport.url, config)
	if err != nil {
		return nil, err
	}
	stop = sync.OnceFunc(func() {
		testkit.Must(f, errors.Join(app.Stop(context.Background()), app.Close(), db.Close()))
	})
	f.Cleanup(stop)

	err = f.transport.addHandlers(app, func(ctx context.Context, number int) error {
		if f.outage.Load() {
			f.failures.Add(1)
			return errors.New("the provider is unavailable")
		}
		_, err := app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", number)
		return err
	})
	if err != nil {
		return nil, err
	}

	return stop, app.Start(f.Context())
}

// repeat calls step in the background until end is called.
func (f *fleet) repeat(step func() error) (end func()) {
	var ended atomic.Bool
	var running sync.WaitGroup
	running.Go(func() {
		for tick := time.Tick(50 * time.Millisecond); !ended.Load(); <-tick {
			if err := step(); err != nil {
				f.Error(err)
				return
			}
		}
	})

	return func() {
		ended.Store(true)
		running.Wait()
	}
}

func (f *fleet) sendNext() error {
	number := int(f.sent.Add(1))
	topic := number % fleetBusy

	return errors.Join(f.transport.send(topic, number), f.transport.send(topic, number))
}

func (f *fleet) noteConnections() error {
	var now int64
	err := f.books.QueryRow("SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'").Scan(&now)
	if now > f.peak.Load() {
		f.peak.Store(now)
	}

	return err
}

// catchUp ends a phase when each message so far has taken effect.
func (f *fleet) catchUp(phase string) {
	sent := f.sent.Load()
	testkit.Until(f, "all effects after "+phase, func() bool {
		return f.count("SELECT count(DISTINCT number) FROM effects WHERE number <= $1", sent) == sent
	})
	f.Logf("%s: up to %d connections", phase, f.peak.Swap(0))
}

func (f *fleet) count(query string, args ...any) int64 {
	return int64(testkit.Count(f, f.books, query, args...))
}

func onKafka(t *testing.T) transport {
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url)
	topics := make([]string, fleetHandlers)
	for i := range topics {
		topics[i] = kafkakit.Topic(t, client, fleetSize)
	}

	return transport{
		url: url + "?start=oldest",
		addHandlers: func(app *service.App, handle func(context.Context, int) error) error {
			for _, name := range topics {
				service.Handle(app, service.Topic[int]{Name: name}, handle, service.Options{})
			}
			return nil
		},
		send: func(topic, number int) error {
			text := []byte(strconv.Itoa(number))
			record := &kgo.Record{
				Topic: topics[topic], Key: text, Value: text, Headers: []kgo.RecordHeader{{Key: "event_id", Value: text}},
			}
			return client.ProduceSync(t.Context(), record).FirstErr()
		},
	}
}

func onStockAMQP(t *testing.T) transport {
	config := wmamqp.NewDurableQueueConfig(testkit.NewVirtualHost(t))
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	config.Publish.ConfirmDelivery = true
	publisher, err := wmamqp.NewPublisher(config, watermill.NopLogger{})
	testkit.Must(t, err)
	t.Cleanup(func() { publisher.Close() })

	return transport{
		url: service.Watermill,
		addHandlers: func(app *service.App, handle func(context.Context, int) error) error {
			subscriber, err := wmamqp.NewSubscriber(config, watermill.NopLogger{})
			if err != nil {
				return err
			}
			router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
			if err != nil {
				return err
			}

			for n := range fleetHandlers {
				topic := fmt.Sprint("topic", n)
				router.AddConsumerHandler(topic, topic, subscriber, func(msg *message.Message) error {
					number, err := strconv.Atoi(msg.UUID)
					if err != nil {
						return err
					}
					return handle(msg.Context(), number)
				})
			}
			return nil
		},
		send: func(topic, number int) error {
			return publisher.Publish(fmt.Sprint("topic", topic), message.NewMessage(strconv.Itoa(number), nil))
		},
	}
}

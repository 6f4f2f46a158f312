package cqrs

import (
	"context"
	"database/sql"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	topic    = "shop"
	attempts = 3
	patience = 2 * time.Minute
)

var marshaler = cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

// Take and Forgotten are the messages of the tests, commands or events alike.
type Take struct{ Item string }

type Forgotten struct{ Item string }

// world has a database and a Pub/Sub. Each release of the service has its own router.
type world struct {
	testing.TB

	db     *sql.DB
	broker *gochannel.GoChannel
	app    *service.App // the latest release

	mu     sync.Mutex
	events []inbox.Event
	told   chan struct{} // one for each event
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{TB: t, told: make(chan struct{}, 1000)}
	w.db = testkit.Pool(t, "sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "shop.db")))
	testkit.Exec(t, w.db, "CREATE TABLE effects (name TEXT NOT NULL)")
	w.broker = gochannel.NewGoChannel(gochannel.Config{OutputChannelBuffer: 100}, watermill.NopLogger{})
	t.Cleanup(func() { _ = w.broker.Close() })
	return w
}

func (w *world) record(_ context.Context, e inbox.Event) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events = append(w.events, e)
	w.told <- struct{}{}
}

func (w *world) must(err error) { w.Helper(); testkit.Must(w, err) }

// release runs a release of the service. add adds the processors, and around is the middleware around them.
func (w *world) release(add func(r *message.Router), around ...message.HandlerMiddleware) (stop func()) {
	w.Helper()
	c := service.Config{Name: "shop", Migrate: true, Lane: service.NoLane, Logger: new(testkit.Log).Logger()}
	c.Hooks.Done = w.record
	c.Router.Stack.MaxAttempts = attempts
	c.Router.Stack.Delays = []time.Duration{time.Millisecond}
	app, err := service.Open(w.Context(), sqliteinbox.Database(w.db, sqliteinbox.Config{}), service.Watermill, c)
	w.must(err)
	w.Cleanup(func() { w.must(app.Close()) })
	w.app = app

	r, err := app.NewRouter(message.RouterConfig{CloseTimeout: patience}, watermill.NopLogger{})
	w.must(err)
	r.AddMiddleware(around...)
	add(r)

	return testkit.Serve(w, app)
}

// commands adds a command processor with one handler of Take.
func (w *world) commands(hideErrors bool, handle func(ctx context.Context, c *Take) error) func(r *message.Router) {
	return func(r *message.Router) {
		p, err := cqrs.NewCommandProcessorWithConfig(r, cqrs.CommandProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.CommandProcessorGenerateSubscribeTopicParams) (string, error) { return topic, nil },
			SubscriberConstructor: func(cqrs.CommandProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return w.subscriber(), nil
			},
			Marshaler: marshaler, AckCommandHandlingErrors: hideErrors,
		})
		w.must(err)
		w.must(p.AddHandlers(cqrs.NewCommandHandler("stock", handle)))
	}
}

// eventsOf adds an event processor, or a group processor, with one handler of T.
func eventsOf[T any](w *world, group, ackUnknown bool, handle func(ctx context.Context, e *T) error) func(r *message.Router) {
	return func(r *message.Router) {
		if group {
			p, err := cqrs.NewEventGroupProcessorWithConfig(r, cqrs.EventGroupProcessorConfig{
				GenerateSubscribeTopic: func(cqrs.EventGroupProcessorGenerateSubscribeTopicParams) (string, error) { return topic, nil },
				SubscriberConstructor: func(cqrs.EventGroupProcessorSubscriberConstructorParams) (message.Subscriber, error) {
					return w.subscriber(), nil
				},
				Marshaler: marshaler, AckOnUnknownEvent: ackUnknown,
			})
			w.must(err)
			handler := cqrs.NewGroupEventHandler(handle)
			service.DeclareTypes(w.app, "stock", marshaler, handler)
			w.must(p.AddHandlersGroup("stock", handler))
			return
		}
		p, err := cqrs.NewEventProcessorWithConfig(r, cqrs.EventProcessorConfig{
			GenerateSubscribeTopic: func(cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return topic, nil },
			SubscriberConstructor: func(cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
				return w.subscriber(), nil
			},
			Marshaler: marshaler, AckOnUnknownEvent: ackUnknown,
		})
		w.must(err)
		w.must(p.AddHandlers(cqrs.NewEventHandler("stock", handle)))
	}
}

// subscriber stays open when a router closes it, because the next release uses the broker, too.
func (w *world) subscriber() message.Subscriber { return open{w.broker} }

type open struct{ message.Subscriber }

func (open) Close() error { return nil }

// send publishes one copy of a command or event.
func (w *world) send(key string, v any) {
	w.Helper()
	msg, err := marshaler.Marshal(v)
	w.must(err)
	msg.Metadata.Set("event_id", key)
	w.must(w.broker.Publish(topic, msg))
}

// came waits for the outcomes of runs. Their order does not matter.
func (w *world) came(want ...inbox.Outcome) {
	w.Helper()
	limit := time.After(patience)
	for range want {
		select {
		case <-w.told:
		case <-limit:
			w.Fatalf("no %d runs in %s", len(want), patience)
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var got []inbox.Outcome
	for _, e := range w.events {
		got = append(got, e.Outcome)
	}
	w.events = nil
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		w.Errorf("outcomes %v, want %v", got, want)
	}
}

// letter waits for the first dead letter.
func (w *world) letter() *dlq.Letter {
	w.Helper()
	testkit.Until(w, "there is a letter", func() bool {
		return testkit.Count(w, w.db, "SELECT count(*) FROM sekali_dead_letters") > 0
	})
	letter, err := w.app.Letters().Get(w.Context(), 1)
	w.must(err)
	return letter
}

// noLetter checks that there is no dead letter, and no retry. Call it when the service has stopped.
func (w *world) noLetter() {
	w.Helper()
	for _, table := range []string{"sekali_dead_letters", "sekali_queued"} {
		if n := testkit.Count(w, w.db, "SELECT count(*) FROM "+table); n != 0 {
			w.Errorf("%d rows in %s, want none", n, table)
		}
	}
}

// books checks the numbers of effects and claims.
func (w *world) books(effects, claims int) {
	w.Helper()
	for table, want := range map[string]int{"effects": effects, "processed_messages": claims} {
		var got int
		w.must(w.db.QueryRowContext(context.Background(), "SELECT count(*) FROM "+table).Scan(&got))
		if got != want {
			w.Errorf("%d rows in %s, want %d", got, table, want)
		}
	}
}

// effect writes into the transaction of the claim.
func effect(ctx context.Context, name string) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES (?)", name)
	return err
}

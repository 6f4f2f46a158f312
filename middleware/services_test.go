package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestExistingHandlersOnEachDatabase(t *testing.T) {
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, box, err := open(t)
			testkit.Must(t, err)

			second := box
			if name == "lib/pq" {
				second, err = pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
				testkit.Must(t, err)
			}
			db.SetMaxOpenConns(4)

			t.Run("read through the pool", func(t *testing.T) { readThroughPool(t, db, box, second) })
			t.Run("refuse a request", func(t *testing.T) { refuseRequest(t, db, box) })
		})
	}
}

func register(t *testing.T, box *inbox.Inbox, name string) {
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: name, Queue: name, KeyRule: inbox.DefaultKey.String()}))
}

func openOutbox(t *testing.T, db *sql.DB) *outbox.Outbox {
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)
	return out
}

func readThroughPool(t *testing.T, db *sql.DB, boxes ...*inbox.Inbox) {
	for i, box := range boxes {
		register(t, box, fmt.Sprint("queue", i))
	}

	var wg sync.WaitGroup
	for i := range 40 {
		wg.Go(func() {
			claim := inbox.Claim{Consumer: fmt.Sprint("queue", i%2), Key: fmt.Sprint(i)}
			out, err := boxes[i%2].Do(t.Context(), claim, func(ctx context.Context) error {
				inbox.NoWrites(ctx)
				return db.QueryRowContext(ctx, "SELECT 1").Scan(new(int))
			})
			if out != inbox.Processed {
				t.Errorf("message %d: %s, %v", i, out, err)
			}
		})
	}
	wg.Wait()
}

func replyBackend(t *testing.T, out *outbox.Outbox) requestreply.Backend[struct{}] {
	backend, err := requestreply.NewPubSubBackend(requestreply.PubSubBackendConfig{
		Publisher:              out,
		AckCommandErrors:       true,
		SubscriberConstructor:  func(requestreply.PubSubBackendSubscribeParams) (message.Subscriber, error) { return nil, nil },
		GenerateSubscribeTopic: func(requestreply.PubSubBackendSubscribeParams) (string, error) { return "replies", nil },
		GeneratePublishTopic:   func(requestreply.PubSubBackendPublishParams) (string, error) { return "replies", nil },
	}, requestreply.BackendPubsubJSONMarshaler[struct{}]{})
	testkit.Must(t, err)
	return backend
}

// refuseRequest uses a row of the outbox as the handler's write, which is the same on each store.
func refuseRequest(t *testing.T, db *sql.DB, box *inbox.Inbox) {
	out, log := openOutbox(t, db), new(testkit.Log)
	stack, err := middleware.NewStack(box, middleware.Trust(discard{}), middleware.StackConfig{
		Config: middleware.Config{Consumer: consumer}, InPlace: time.Minute, Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	testkit.Must(t, err)

	request := func(key string, fn func(context.Context) error) {
		h := requestreply.NewCommandHandler("reserve", replyBackend(t, out),
			func(ctx context.Context, _ *struct{}) error { return fn(ctx) })
		msg := message.NewMessageWithContext(t.Context(), key, nil)
		msg.Metadata.Set(requestreply.OperationIDMetadataKey, key)
		_, err := stack.Middleware(func(msg *message.Message) ([]*message.Message, error) {
			return nil, h.Handle(cqrs.CtxWithOriginalMessage(msg.Context(), msg), new(struct{}))
		})(msg)
		testkit.Must(t, err)
	}
	reserve := func(first error) func(context.Context) error {
		return func(ctx context.Context) error {
			return inbox.Savepoint(ctx, func(ctx context.Context) error {
				testkit.Must(t, out.Publish("reserved", message.NewMessageWithContext(ctx, "", nil)))
				if inbox.Attempt(ctx) == 1 {
					return first
				}
				return nil
			})
		}
	}
	expect := func(writes, replies int) {
		t.Helper()
		w := &world{t: t, db: db}
		for topic, want := range map[string]int{"reserved": writes, "replies": replies} {
			if got := w.rows("SELECT count(*) FROM sekali_outbox WHERE topic = '" + topic + "'"); got != want {
				t.Errorf("%d rows for %s, want %d; log:\n%s", got, topic, want, log)
			}
		}
	}

	request("refused", reserve(errors.New("sold out")))
	request("refused", reserve(nil)) // a duplicate
	expect(0, 1)

	request("retried", reserve(inbox.RetryAfter(errors.New("busy"), 0)))
	expect(1, 2)

	before := log.String()
	request("without a savepoint", func(context.Context) error { return nil })
	if strings.Contains(before, "requestreply") || !strings.Contains(log.String(), "use inbox.Savepoint") {
		t.Errorf("want a warning for the last request only:\n%s", log)
	}
}

func TestExistingHandlerOutsideItsTransactionIsReported(t *testing.T) {
	w := newWorld(t)
	out := openOutbox(t, w.db)
	box, err := sqliteinbox.Open(t.Context(), w.db, sqliteinbox.Config{Config: inbox.Config{
		Service: "test", Logger: slog.New(slog.NewTextHandler(w.log, nil)),
		Already: func(ctx context.Context, _ inbox.Claim) (bool, error) {
			_, err := inbox.Tx(ctx)
			return false, err
		},
	}})
	testkit.Must(t, err)

	for name, before := range map[string]func(context.Context){
		"outside":  func(context.Context) {},
		"declares": inbox.NoWrites,
		"writes":   func(ctx context.Context) { testkit.Must(t, effect(ctx, "e")) },
	} {
		register(t, box, name)
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: name, Key: "k"}, func(ctx context.Context) error {
			before(ctx)
			return out.Publish("events", message.NewMessageWithContext(ctx, "", nil))
		})
		testkit.Must(t, err)

		if warned := strings.Contains(w.log.String(), `only publishes" consumer=`+name); warned != (name == "outside") {
			t.Errorf("%s: warned is %t:\n%s", name, warned, w.log)
		}
	}
}

package outbox_test

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// A broker that cannot delay messages gets failed messages back from the outbox: unchanged, with the
// number of their attempts, and only on the topic of the consumer.
func TestRetriesWaitInTheOutbox(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, box, err := open(t)
			testkit.Must(t, err)
			retries(t, db, box)
		})
	}
}

func retries(t *testing.T, db *sql.DB, box *inbox.Inbox) {
	t.Helper()
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)
	r := &rig{TB: t, db: db, box: box, outbox: out}
	broker := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
	t.Cleanup(func() { testkit.Must(t, broker.Close()) })
	r.relay(middleware.Trust(broker))

	stack, err := middleware.NewStack(box, middleware.Trust(broker), middleware.StackConfig{
		Config:  middleware.Config{Consumer: consumer, Queue: "stock"},
		Delayer: out, Delays: []time.Duration{time.Millisecond},
	})
	testkit.Must(t, err)
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(t, err)
	type run struct {
		topic, event, uuid, tenant, body string
		attempt                          int
	}
	runs := make(chan run, 10)
	handle := func(msg *message.Message) error {
		ctx := msg.Context()
		runs <- run{message.SubscribeTopicFromCtx(ctx), msg.Metadata.Get("event_id"), msg.UUID, msg.Metadata.Get("tenant"), string(msg.Payload), inbox.Attempt(ctx)}
		if inbox.Attempt(ctx) < 3 {
			return errors.New("not yet")
		}
		return nil
	}
	for _, topic := range []string{"orders", "stock"} {
		router.AddConsumerHandler(topic, topic, broker, handle).AddMiddleware(stack.Middleware)
	}
	go func() { _ = router.Run(t.Context()) }()
	<-router.Running()
	t.Cleanup(func() { testkit.Must(t, router.Close()) })

	for _, event := range []string{"", "é %1"} {
		msg := message.NewMessage("uuid "+event, []byte("a\x00b"))
		msg.Metadata.Set("tenant", "&=ö")
		if event != "" {
			msg.Metadata.Set("event_id", event)
		}
		testkit.Must(t, broker.Publish("orders", msg))
		for i, topic := range []string{"orders", "stock", "stock"} {
			want := run{topic, event, "uuid " + event, "&=ö", "a\x00b", i + 1}
			if got := <-runs; got != want {
				t.Errorf("run %+v, want %+v", got, want)
			}
		}
	}
	r.empty()
}

// While the database is away, a message that failed waits for it. Only a message that the database refuses
// may become a dead letter.
func TestDelayWhileTheDatabaseIsAway(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	r := newRig(t, "lib/pq")
	delay := func() broker.Result {
		msg := message.NewMessage("a", nil)
		msg.Metadata.Set(wire.HeaderQueue, "stock")
		_, err := r.outbox.Delay(t.Context(), msg, time.Hour)
		if err == nil {
			t.Error("no error")
		}
		return broker.ResultOf(err)
	}
	_, err := r.db.Exec("ALTER TABLE sekali_outbox_later ADD CONSTRAINT refuse CHECK (topic <> 'stock')")
	testkit.Must(t, err)
	if fate := delay(); fate == broker.NotSent {
		t.Error("a message that is refused must not wait")
	}
	testkit.Must(t, r.db.Close())
	if fate := delay(); fate != broker.NotSent {
		t.Errorf("without a connection: fate %d", fate)
	}
}

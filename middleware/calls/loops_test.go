package calls_test

import (
	"context"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The courier fails once, and the broker delivers the message twice.
func TestAnAttachedRouterMakesOneCall(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	r.courier.Next(courier.Fault{Status: 503})
	broker := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
	t.Cleanup(func() { testkit.Must(t, broker.Close()) })

	var duplicates atomic.Int32
	config := service.Config{Name: "shop", Migrate: true, AllowLoss: service.LossOnRestart, Logger: new(testkit.Log).Logger()}
	config.Handlers = map[string]service.HandlerConfig{"book": {Call: &calls.Config{Timeout: testkit.Patience}}}
	config.Router.CloseTimeout = 2 * testkit.Patience
	config.Router.Stack.Delays = []time.Duration{10 * time.Millisecond}
	config.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Outcome == inbox.Duplicate {
			duplicates.Add(1)
		}
	}

	router := message.NewDefaultRouter(watermill.NopLogger{})
	once, err := middleware.Attach(t.Context(), router, sqliteinbox.Database(r.db, sqliteinbox.Config{}), config)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, once.Close()) })
	router.AddHandler("book", "courier.book", broker, answers, broker, func(msg *message.Message) ([]*message.Message, error) {
		label, err := r.client.Book(msg.Context(), string(msg.Payload))
		if err != nil {
			return nil, err
		}
		return []*message.Message{label}, nil
	}).AddMiddleware(once.Middleware)
	answered, err := broker.Subscribe(t.Context(), answers)
	testkit.Must(t, err)
	stop := testkit.Run(t, router.Run, router.Running())

	for range 2 {
		msg := message.NewMessage("1", []byte("1"))
		msg.Metadata.Set("correlation_id", "chain")
		testkit.Must(t, broker.Publish("courier.book", msg))
	}
	answer := <-answered
	answer.Ack()
	r.eventually("the duplicate", func() bool { return duplicates.Load() == 1 })
	stop()

	r.labels("1", 1, 0) // the relay has sent the answer
	want := message.Metadata{
		"event_id": answer.Metadata.Get("event_id"), "correlation_id": "chain",
		"sekali_cause_consumer": "book", "sekali_cause_key": wire.HashKey("1"),
	}
	if !maps.Equal(answer.Metadata, want) {
		t.Errorf("the answer has the metadata %v, want %v", answer.Metadata, want)
	}
	select {
	case second, open := <-answered:
		if open {
			t.Errorf("a second answer: %v", second.Metadata)
		}
	default:
	}
}

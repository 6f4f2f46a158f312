package stack_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/components/requestreply"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestARefusedRequestKeepsItsReplyAndNoneOfItsWrites(t *testing.T) {
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, box, err := open(t)
			testkit.Must(t, err)
			refuseRequest(t, db, box)
		})
	}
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
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)
	log := new(testkit.Log)
	s, err := stack.New(box, stack.Trust(discard{}), stack.Options{
		Delayer: noRetry(t),
		Config:  stack.Config{Consumer: consumer}, InPlace: time.Minute, Logger: slog.New(slog.NewTextHandler(log, nil)),
	})
	testkit.Must(t, err)

	request := func(key string, fn func(context.Context) error) {
		h := requestreply.NewCommandHandler("reserve", replyBackend(t, out),
			func(ctx context.Context, _ *struct{}) error { return fn(ctx) })
		msg := message.NewMessageWithContext(t.Context(), key, nil)
		msg.Metadata.Set(requestreply.OperationIDMetadataKey, key)
		_, err := s.Middleware(func(msg *message.Message) ([]*message.Message, error) {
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

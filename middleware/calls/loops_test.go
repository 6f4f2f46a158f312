package calls_test

import (
	"context"
	"net/url"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// TestPlainWatermill makes calls in a service with Watermill's own router.
func TestPlainWatermill(t *testing.T) {
	t.Parallel()
	r := newRig(t, "sqlite", courier.Config{})
	r.courier.Next(courier.Fault{Status: 503})
	broker := gochannel.NewGoChannel(gochannel.Config{Persistent: true}, watermill.NopLogger{})
	defer func() { testkit.Must(t, broker.Close()) }()
	box, err := r.ledger.Inbox(r.box, r.outbox, answers, calls.Config{Timeout: testkit.Patience})
	testkit.Must(t, err)
	once, err := middleware.NewIdempotent(box, middleware.Config{ConsumerIsHandler: true, Outbox: r.outbox})
	testkit.Must(t, err)
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	testkit.Must(t, err)
	router.AddHandler("book", "courier.book", broker, answers, r.outbox, func(msg *message.Message) ([]*message.Message, error) {
		label, err := r.client.Book(msg.Context(), string(msg.Payload))
		if err != nil {
			return nil, err
		}
		return []*message.Message{label}, nil
	}).AddMiddleware(once.Middleware)
	ended := make(chan error, 1)
	go func() { ended <- router.Run(context.Background()) }()
	<-router.Running()
	for range 2 {
		msg := message.NewMessage("1", []byte("1"))
		msg.Metadata.Set("correlation_id", "chain")
		testkit.Must(t, broker.Publish("courier.book", msg))
	}
	r.eventually("an answer", func() bool { n, _, err := r.outbox.Waiting(t.Context()); return err == nil && n == 1 })
	testkit.Must(t, router.Close())
	testkit.Must(t, <-ended)
	r.labels("1", 1, 1)
	var metadata string
	testkit.Must(t, r.db.QueryRow("SELECT metadata FROM sekali_outbox").Scan(&metadata))
	cause := url.QueryEscape(wire.HashKey("1"))
	if metadata != "correlation_id=chain&sekali_cause_consumer=book&sekali_cause_key="+cause+"&sekali-service=shop&" {
		t.Errorf("the answer has the metadata %q", metadata)
	}
}

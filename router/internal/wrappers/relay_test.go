package wrappers

import (
	"context"
	"net/url"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestEventThatCannotExpireIsSetAside(t *testing.T) {
	r, got := newRig(t), make(chan string, 9)
	service.Handle(r.App, orders, func(_ context.Context, item string) error {
		got <- item
		return nil
	}, service.Options{Concurrency: 1})

	// The third one was consumed elsewhere, so its expiration is not the sender's choice.
	testkit.Must(t, r.InTx(t.Context(), func(ctx context.Context) error {
		tx, err := r.Outbox().Tx(ctx)
		testkit.Must(t, err)
		return tx.Publish(orders.Name, event("1", "apple"), event("2", "milk", "amqp-expiration", "50"),
			event("3", "pear", "amqp-expiration", "50", wire.HeaderSendExpiration, "50"))
	}))
	r.start()

	if first, second := receive(t, got), receive(t, got); first != "apple" || second != "pear" {
		t.Errorf("the handler got %s and %s", first, second)
	}
	testkit.Says(t, r.aside()[0].Reason, "remove amqp-expiration")
}

func TestReplyGoesToATopicOrIsSetAside(t *testing.T) {
	r, correlations := newRig(t), make(chan string, 9)
	service.Handle(r.App, orders, func(ctx context.Context, item string) error {
		return service.Topic[string]{Name: service.Header(ctx, "amqp-reply-to")}.Publish(ctx, r.App, item)
	}, service.Options{})
	service.Handle(r.App, service.Topic[string]{Name: "answers"}, func(ctx context.Context, _ string) error {
		correlations <- service.Header(ctx, wire.HeaderCorrelation)
		return nil
	}, service.Options{})
	r.start()

	r.publish(event("1", "apple", "amqp-reply-to", "answers", wire.MetadataCorrelation, "request-7"))
	if id := receive(t, correlations); id != "request-7" {
		t.Errorf("the reply has the correlation id %q", id)
	}

	r.publish(event("2", "apple", "amqp-reply-to", "/queue/answers"))
	testkit.Says(t, r.aside()[0].Reason, "cannot reach the reply address")
}

// keepsAll confirms each event, as a broker does that creates its topics.
type keepsAll struct{}

func (keepsAll) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	return make([]error, len(msgs))
}

func TestRelayForTopicsDoesNotLoseARetry(t *testing.T) {
	r := newRig(t)

	// Release 44de440e kept retries among the outbox's timers, in this form.
	retry := event("1", "apple")
	wire.Facts{Attempts: 1, Queue: queue, RoutingKey: orders.Name}.Write(retry.Metadata)
	copyid.Mark(retry)
	metadata := url.Values{}
	for name, value := range retry.Metadata {
		metadata.Set(name, value)
	}
	const insert = `INSERT INTO sekali_outbox_later (send_at, name, event_id, topic, uuid, metadata, payload)
		VALUES (0, ?, '', ?, ?, ?, ?)`
	_, err := r.db.ExecContext(t.Context(), insert,
		outboxrow.RetryName, url.QueryEscape(queue), retry.UUID, metadata.Encode(), []byte(retry.Payload))
	testkit.Must(t, err)

	running := make(chan struct{})
	close(running)
	testkit.Run(t, func(ctx context.Context) error { return r.Outbox().Relay(ctx, keepsAll{}) }, running)

	aside := r.aside()[0]
	testkit.Says(t, aside.Reason, "this relay knows only topics", "service run the relay")
	if aside.Message.UUID != "1" {
		t.Errorf("the row has the UUID %q: an older relay would send a message of another identity", aside.Message.UUID)
	}
}

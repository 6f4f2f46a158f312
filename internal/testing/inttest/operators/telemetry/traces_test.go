package telemetry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"
	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// tree draws the finished spans of a trace, the children under their parent. Of all statements, it shows only those of the
// handlers.
func (r *rig) tree(id trace.TraceID) string {
	spans := r.spans.Ended()
	slices.SortFunc(spans, func(a, b sdktrace.ReadOnlySpan) int { return a.StartTime().Compare(b.StartTime()) })
	var text strings.Builder
	var draw func(parent trace.SpanID, indent string)
	draw = func(parent trace.SpanID, indent string) { // otelpgx makes a child for the preparation of a statement
		for _, s := range spans {
			if s.SpanContext().TraceID() != id || s.Parent().SpanID() != parent {
				continue
			}
			statement := s.InstrumentationScope().Name == "github.com/exaring/otelpgx"
			if !statement || ours(s) {
				fmt.Fprintf(&text, "%s%s\n", indent, s.Name())
			}
			if !statement {
				draw(s.SpanContext().SpanID(), indent+"  ")
			}
		}
	}
	draw(trace.SpanID{}, "")
	return text.String()
}

// ours reports whether a span is a statement of the tests' handlers.
func ours(s sdktrace.ReadOnlySpan) bool {
	for _, a := range s.Attributes() {
		if strings.Contains(a.Value.AsString(), "INTO effects") {
			return true
		}
	}
	return false
}

// write is the business of all handlers.
func write(ctx context.Context, name string) error {
	tx, err := pgxinbox.Tx(ctx)
	if err == nil {
		_, err = tx.Exec(ctx, "INSERT INTO effects VALUES ($1)", name)
	}
	return err
}

// TestOneTrace follows an order from its producer through the outbox, the relay and the broker to a handler, its statement and
// its request, and on to the next service. There it is tried twice, becomes a dead letter, and is
// sent again.
func TestOneTrace(t *testing.T) {
	r := newRig(t)
	courier := httptest.NewServer(http.NotFoundHandler())
	defer courier.Close()
	client := http.Client{Transport: otelhttp.NewTransport(http.DefaultTransport, otelhttp.WithTracerProvider(r.traces))}
	r.must(r.svc.HandleAndPublish("orders", "mails", func(msg *message.Message) ([]*message.Message, error) {
		req, err := http.NewRequestWithContext(msg.Context(), http.MethodGet, courier.URL, nil)
		if err != nil {
			return nil, err
		}
		res, err := client.Do(req)
		if err != nil {
			return nil, err
		}
		return []*message.Message{message.NewMessage("1", nil)}, errors.Join(res.Body.Close(), write(msg.Context(), "order"))
	}))
	var fixed atomic.Bool
	r.must(r.svc.Handle("mails", func(msg *message.Message) error {
		if inbox.Attempt(msg.Context()) == 1 && !fixed.Load() {
			return errors.New("the mail server is away")
		}
		if !fixed.Load() {
			return inbox.Permanent(errors.New("no address"))
		}
		return write(msg.Context(), "mail")
	}))
	r.run()
	ctx, span := r.traces.Tracer("shop").Start(t.Context(), "sell")
	r.sell(ctx, "orders", "order-1", "")
	span.End()

	// The dead letter is sent again.
	r.must(dlq.Migrate(t.Context(), r.db))
	letters, err := dlq.Open(t.Context(), r.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": r.box}})
	r.must(err)
	conn, err := rabbit.NewConnection(r.broker, rabbit.ConnectionConfig{})
	r.must(err)
	defer func() { r.must(conn.Close()) }()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{})
	r.must(err)
	dead, err := sub.Subscribe(t.Context(), "mails.dlq")
	r.must(err)
	msg := <-dead
	r.must(letters.Collector(dlq.CollectorConfig{})(msg))
	msg.Ack()
	r.must(sub.Close())
	fixed.Store(true)
	_, err = letters.Redrive(t.Context(), r.svc.Publisher().ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	r.must(err)

	const want = `sell
  publish orders
    handle orders
      GET
      INSERT
      publish mails
        handle mails
        handle mails
        handle mails
          INSERT
`
	r.trace(span.SpanContext().TraceID(), want)
}

// TestBatchIsLinked checks that the span of a batch leads to the traces of its messages, and that their traces go on.
func TestBatchIsLinked(t *testing.T) {
	r := newRig(t)
	r.must(r.svc.HandleBatch("orders", r.telemetry.Batch(func(ctx context.Context, msgs []*message.Message) error {
		for _, msg := range msgs {
			next := message.NewMessage("", nil)
			next.SetContext(msg.Context())
			if err := r.outbox.Publish("mails", next); err != nil {
				return err
			}
		}
		return write(ctx, "batch")
	})))
	r.must(r.svc.Handle("mails", func(msg *message.Message) error { return write(msg.Context(), "mail") }))
	r.run()
	r.follow("sell\n  publish orders\n    handle orders\n      publish mails\n        handle mails\n          INSERT\n")
}

// TestPlainAMQPIsTraced does the same with a loop on amqp091-go.
func TestPlainAMQPIsTraced(t *testing.T) {
	r := newRig(t)
	r.must(r.svc.Handle("mails", func(msg *message.Message) error { return write(msg.Context(), "mail") }))
	r.run()
	conn, err := amqp.Dial(r.broker)
	r.must(err)
	defer conn.Close()
	ch, err := conn.Channel()
	r.must(err)
	for _, queue := range []string{"orders", "orders.dlq"} {
		_, err = ch.QueueDeclare(queue, true, false, false, false, nil)
		r.must(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	publish := func(ctx context.Context) error {
		next := message.NewMessage("", nil)
		next.SetContext(ctx)
		return r.outbox.Publish("mails", next)
	}
	handle, err := rabbit.Handle(ctx, r.box, rabbit.HandleConfig{Queue: "orders", Letters: r.svc.Publisher()}, r.telemetry.Handle(func(ctx context.Context, _ amqp.Delivery) error {
		return errors.Join(write(ctx, "order"), publish(ctx))
	}))
	r.must(err)
	deliveries, err := ch.Consume("orders", "shop", false, false, false, false, nil)
	r.must(err)
	id := r.start()
	handle(<-deliveries)
	r.trace(id, "sell\n  publish orders\n    handle orders\n      INSERT\n      publish mails\n        handle mails\n          INSERT\n")
	r.must(ch.Cancel("shop", false))

	consume, err := rabbit.HandleBatch(ctx, r.box, rabbit.HandleConfig{Queue: "orders", Letters: r.svc.Publisher()}, r.telemetry.HandleBatch(func(ctx context.Context, _ []amqp.Delivery, each []context.Context) error {
		for _, ctx := range each {
			if err := publish(ctx); err != nil {
				return err
			}
		}
		return write(ctx, "batch")
	}))
	r.must(err)
	batches, err := conn.Channel()
	r.must(err)
	done := make(chan error, 1)
	go func() { done <- consume(batches) }()
	r.follow("sell\n  publish orders\n    publish mails\n      handle mails\n        INSERT\n")
	cancel()
	r.must(<-done)
}

// start sells an order and returns its trace.
func (r *rig) start() trace.TraceID {
	r.Helper()
	ctx, span := r.traces.Tracer("shop").Start(r.Context(), "sell")
	defer span.End()
	r.sell(ctx, "orders", span.SpanContext().TraceID().String(), "")
	return span.SpanContext().TraceID()
}

func (r *rig) trace(id trace.TraceID, want string) {
	r.Helper()
	got := ""
	r.Cleanup(func() {
		if r.Failed() {
			r.Logf("the trace is:\n%s", got)
		}
	})
	testkit.Until(r, "the trace", func() bool { got = r.tree(id); return got == want })
}

// follow sells an order whose handler takes batches. The span of the batch has a link to the trace, and its own
// statement.
func (r *rig) follow(want string) {
	r.Helper()
	id := r.start()
	r.trace(id, want)
	testkit.Until(r, "the span of the batch", func() bool {
		for _, s := range r.spans.Ended() {
			for _, link := range s.Links() {
				if link.SpanContext.TraceID() == id {
					return r.tree(s.SpanContext().TraceID()) == "handle batch of 1\n  INSERT\n"
				}
			}
		}
		return false
	})
}

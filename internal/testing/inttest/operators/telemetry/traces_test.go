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

	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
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
	r.handle("orders", func(ctx context.Context, _ []byte) error {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, courier.URL, nil)
		if err != nil {
			return err
		}
		res, err := client.Do(req)
		if err != nil {
			return err
		}
		return errors.Join(res.Body.Close(), write(ctx, "order"), topic("mails").Publish(ctx, r.app, nil))
	})
	var fixed atomic.Bool
	r.handle("mails", func(ctx context.Context, _ []byte) error {
		if inbox.Attempt(ctx) == 1 && !fixed.Load() {
			return errors.New("the mail server is away")
		}
		if !fixed.Load() {
			return inbox.Permanent(errors.New("no address"))
		}
		return write(ctx, "mail")
	})
	r.run()
	ctx, span := r.traces.Tracer("shop").Start(t.Context(), "sell")
	r.sell(ctx, "orders", "order-1", "")
	span.End()

	// The dead letter is sent again.
	testkit.Until(t, "the letter is stored", func() bool {
		return testkit.Count(t, r.db, "SELECT count(*) FROM sekali_dead_letters") == 1
	})
	conn, err := rabbit.NewConnection(r.broker, rabbit.ConnectionConfig{})
	r.must(err)
	defer func() { r.must(conn.Close()) }()
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
	r.must(err)
	fixed.Store(true)
	_, err = r.app.Letters().Redrive(t.Context(), publisher.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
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

// TestBatchIsLinked checks that the span of a batch leads to the traces of its messages, and has the handler's statement.
func TestBatchIsLinked(t *testing.T) {
	r := newRig(t)
	service.HandleBatch(r.app, topic("orders"), func(ctx context.Context, _ [][]byte) error {
		return write(ctx, "batch")
	}, service.Options{})

	// Messages that arrive one by one make no batch, so orders keep coming until there is one.
	sold := map[trace.TraceID]bool{}
	sellSome := func() {
		for range 5 {
			sold[r.start()] = true
		}
	}
	sellSome()
	r.run()

	var batch sdktrace.ReadOnlySpan
	testkit.Until(t, "the span of a batch", func() bool {
		for _, s := range r.spans.Ended() {
			if strings.HasPrefix(s.Name(), "handle batch") {
				batch = s
				return true
			}
		}
		sellSome()
		return false
	})

	r.trace(batch.SpanContext().TraceID(), fmt.Sprintf("handle batch of %d\n  INSERT\n", len(batch.Links())))
	for _, link := range batch.Links() {
		id := link.SpanContext.TraceID()
		if !sold[id] {
			t.Errorf("the batch links to the trace %s twice, or no order has it", id)
		}
		delete(sold, id)
		r.trace(id, "sell\n  publish orders\n")
	}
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

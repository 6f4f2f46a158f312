package telemetry

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/router/service"
)

func TestAMessageOfAServiceIsOneTrace(t *testing.T) {
	t.Run("in process", func(t *testing.T) { traceAService(t, service.InProcess) })
	t.Run("RabbitMQ", func(t *testing.T) { traceAService(t, testkit.NewVirtualHost(t)) })
}

func traceAService(t *testing.T, broker string) {
	spans := tracetest.NewSpanRecorder()
	provider := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans))
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: provider})
	testkit.Must(t, err)

	var written atomic.Int64
	c := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	c.Router.Stack.Delays = []time.Duration{200 * time.Millisecond}
	c.Outbox.Hooks.Write = func(string, *message.Message) { written.Add(1) }
	db := sqliteinbox.Database(testinbox.Open(t, "sqlite", testinbox.NewSource(t, "sqlite")), sqliteinbox.Config{})
	app, err := service.Open(t.Context(), db, broker, otelservice.Instrument(telemetry, c))
	testkit.Must(t, err)
	t.Cleanup(func() { app.Close() })

	placed := service.Topic[string]{Name: "placed", EventID: func(id string) string { return id }}
	book, booked := service.Topic[string]{Name: "book"}, service.Topic[string]{Name: "booked"}
	service.Handle(app, placed, func(ctx context.Context, id string) error { return book.Publish(ctx, app, id) }, service.Options{})
	service.HandleCall(app, book, booked, func(context.Context, string) (string, error) {
		return "", errors.New("the response is lost")
	}, calls.Config{Timeout: 100 * time.Millisecond, Find: func(ctx context.Context, _ string) (*message.Message, error) {
		return booked.Message(ctx, "found")
	}, FindAfter: time.Millisecond}, service.Options{})

	var inHandler atomic.Value
	service.HandleBatch(app, booked, func(ctx context.Context, _ []string) error {
		inHandler.Store(trace.SpanContextFromContext(ctx).TraceID())
		return nil
	}, service.Options{})

	testkit.Serve(t, app)

	request, root := provider.Tracer("test").Start(t.Context(), "POST")
	for range 2 {
		testkit.Must(t, app.InTx(request, func(ctx context.Context) error { return placed.Publish(ctx, app, "7") }))
	}
	root.End()

	const want = 9 // the request, and a publish and a delivery for each of four messages
	testkit.Until(t, "all spans have ended", func() bool {
		ended := map[string]int{}
		for _, s := range spans.Ended() {
			ended[s.Name()]++
		}
		return len(spans.Ended()) >= want && ended["handle placed"] >= 2 && ended["publish booked"] > 0 && ended["handle booked"] > 0
	})

	var names []string
	for _, s := range spans.Ended() {
		name := s.Name()
		if len(s.Events()) > 0 {
			name += " " + s.Events()[0].Name
		}
		if s.Status().Code == codes.Error {
			name += ": " + s.Status().Description
		}
		if names = append(names, name); s.SpanContext().TraceID() != root.SpanContext().TraceID() {
			t.Errorf("span %q is in another trace", name)
		}
	}
	testkit.Says(t, strings.Join(names, "\n")+"\n", "handle placed\n", "handle placed duplicate\n",
		"handle book: the response is lost\n", "publish booked\n", "handle booked\n")
	if inHandler.Load() != root.SpanContext().TraceID() || written.Load() != 4 {
		t.Errorf("the last handler has the trace %v, and the user's hook saw %d of 4 messages", inHandler.Load(), written.Load())
	}
}

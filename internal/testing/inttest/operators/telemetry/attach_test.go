package telemetry

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheWatermillMiddlewareHasTracesMetricsAndAConsole(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	provider := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(spans))
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: provider})
	testkit.Must(t, err)
	metrics := sekaliprom.New()

	router := message.NewDefaultRouter(nil)
	db := testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite"))
	c := service.Config{Name: "shop", Hooks: metrics.Hooks(), AllowLoss: service.LossOnRestart, Logger: new(testkit.Log).Logger()}
	c.Lane = func(*message.Message) string { return "order-1234" }
	once, err := middleware.Attach(t.Context(), router, sqliteinbox.Database(db, sqliteinbox.Config{}), otelservice.Instrument(telemetry, c))
	testkit.Must(t, err)
	t.Cleanup(func() { _ = once.Close() })

	pubSub := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
	poison, err := wmiddleware.PoisonQueue(pubSub, "poison")
	testkit.Must(t, err)
	router.AddMiddleware(poison, wmiddleware.Retry{MaxRetries: 1}.Middleware, once.Middleware)

	var tries atomic.Int64
	router.AddHandler("stock", "orders", pubSub, "reserved", pubSub, func(msg *message.Message) ([]*message.Message, error) {
		if msg.UUID == "broken" || tries.Add(1) == 1 {
			return nil, errors.New("no such item")
		}
		return []*message.Message{message.NewMessage("event", nil)}, nil
	})
	testkit.Run(t, router.Run, router.Running())

	request, root := provider.Tracer("test").Start(t.Context(), "POST")
	for _, id := range []string{"1", "1", "broken"} {
		msg := message.NewMessageWithContext(request, id, nil)
		telemetry.Write("orders", msg)
		testkit.Must(t, pubSub.Publish("orders", msg))
	}

	want := []string{
		"handle stock", "handle stock", "handle stock failed", "handle stock failed", "handle stock failed", "publish reserved",
	}
	testkit.Until(t, "all spans have ended", func() bool { return len(spans.Ended()) >= len(want) })
	for _, span := range spans.Ended() {
		isLabelled := slices.Contains(span.Attributes(), attribute.String("sekali.lane", "order-1234")) &&
			slices.Contains(span.Attributes(), attribute.String("sekali.type", "orders"))
		if span.Name() == "handle stock" && !isLabelled {
			t.Errorf("a span lacks its lane or type: %v", span.Attributes())
		}
	}
	var names []string
	for _, s := range spans.Ended() {
		name := s.Name()
		if s.Status().Code == codes.Error {
			name += " failed"
		}
		names = append(names, name)
		if s.SpanContext().TraceID() != root.SpanContext().TraceID() {
			t.Errorf("span %q is in another trace", name)
		}
	}
	slices.Sort(names)
	if !slices.Equal(names, want) {
		t.Errorf("the spans are %q, want %q", names, want)
	}

	get := func(h http.Handler, path string) string {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		return w.Body.String()
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(metrics, sekaliprom.Ready(once.Ready))
	exposed := get(promhttp.HandlerFor(registry, promhttp.HandlerOpts{}), "/")
	if strings.Contains(exposed, "order-1234") {
		t.Errorf("a metric has the lane:\n%s", exposed)
	}
	testkit.Says(t, exposed, "sekali_ready 1",
		`outcome="processed"} 1`, `outcome="duplicate"} 1`, `outcome="failed"} 3`, `{cause="handler",consumer="stock"} 1`)

	testkit.Until(t, "the letter is stored", func() bool { return testkit.Count(t, db, "SELECT count(*) FROM sekali_dead_letters") == 1 })
	operator := func(*http.Request) (string, error) { return "ada", nil }
	testkit.Says(t, get(console.For(once, operator), "/letters"), "stock", "broken", "no such item")
}

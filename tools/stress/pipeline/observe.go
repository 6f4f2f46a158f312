package main

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/tools/stress/internal/fleet"
)

// Words of a process that is observed.
const (
	serving = "serving" // and the address of its metrics
	spanned = "spanned" // and a span
)

// observer has the metrics and traces of one process.
type observer struct {
	metrics   *sekaliprom.Metrics
	traces    *sdktrace.TracerProvider
	telemetry *sekaliotel.Telemetry
}

// newObserver returns an observer that gives each finished span to export. It follows only messages that belong to
// a trace already.
func newObserver(service string, export func(s span)) (*observer, error) {
	traces := sdktrace.NewTracerProvider(sdktrace.WithSyncer(exporter{service, export}), sdktrace.WithSampler(sdktrace.ParentBased(sdktrace.NeverSample())))
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: traces})
	return &observer{sekaliprom.New(), traces, telemetry}, err
}

// serve serves metrics and readiness on a free port.
func (o *observer) serve(c *fleet.Child, app *service.App) error {
	registry := prometheus.NewRegistry()
	registry.MustRegister(o.metrics, sekaliprom.Outbox(app.Outbox()), sekaliprom.Calls(app.Calls()))
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("/readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := app.Ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		}
	})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	server := http.Server{Handler: mux, ReadHeaderTimeout: time.Second}
	go func() { _ = server.Serve(listener) }()
	c.Tell(serving, listener.Addr())
	return nil
}

// client makes a span for each request.
func (o *observer) client(t http.RoundTripper) http.RoundTripper {
	return otelhttp.NewTransport(t, otelhttp.WithTracerProvider(o.traces))
}

// span is what the parent needs to draw a trace.
type span struct {
	ID, Parent, Service, Name string
	Outcome                   string // of the last run, if there was one
	Start, End                time.Time
}

// exporter gives spans to the parent. A service would use one of OpenTelemetry's exporters.
type exporter struct {
	service string
	export  func(s span)
}

// ExportSpans implements sdktrace.SpanExporter.
func (e exporter) ExportSpans(_ context.Context, spans []sdktrace.ReadOnlySpan) error {
	for _, s := range spans {
		outcome := ""
		for _, event := range s.Events() {
			outcome = event.Name
		}
		e.export(span{s.SpanContext().SpanID().String(), s.Parent().SpanID().String(), e.service, s.Name(), outcome, s.StartTime(), s.EndTime()})
	}
	return nil
}

// Shutdown implements sdktrace.SpanExporter.
func (exporter) Shutdown(context.Context) error { return nil }

// tell returns an export func for a child.
func tell(c *fleet.Child) func(s span) {
	return func(s span) {
		if text, err := json.Marshal(s); err == nil {
			c.Tell(spanned, string(text))
		}
	}
}

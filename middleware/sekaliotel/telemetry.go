package sekaliotel

import (
	"fmt"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Config says where spans and metrics go. The zero value works.
type Config struct {
	// TracerProvider defaults to otel.GetTracerProvider().
	TracerProvider trace.TracerProvider
	// MeterProvider defaults to otel.GetMeterProvider().
	MeterProvider metric.MeterProvider
	// Propagator reads and writes the headers that connect spans. Defaults to W3C Trace Context and Baggage:
	// traceparent, tracestate and baggage.
	Propagator propagation.TextMapPropagator
}

// Telemetry makes the spans and metrics of one process. It is safe for concurrent use.
type Telemetry struct {
	tracer     trace.Tracer
	propagator propagation.TextMapPropagator
	meter      metric.Meter
	metrics    metrics
}

const scope = "github.com/sekali-mq/sekali/middleware/sekaliotel"

// New makes the instruments.
func New(c Config) (*Telemetry, error) {
	if c.TracerProvider == nil {
		c.TracerProvider = otel.GetTracerProvider()
	}
	if c.MeterProvider == nil {
		c.MeterProvider = otel.GetMeterProvider()
	}
	if c.Propagator == nil {
		c.Propagator = propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{})
	}
	t := &Telemetry{tracer: c.TracerProvider.Tracer(scope), propagator: c.Propagator, meter: c.MeterProvider.Meter(scope)}
	if err := t.metrics.make(t.meter); err != nil {
		return nil, fmt.Errorf("new telemetry: %w", err)
	}
	return t, nil
}

// Hooks returns the hooks for inbox.Config. Add your own with And.
func (t *Telemetry) Hooks() inbox.Hooks { return t.metrics.hooks().And(inbox.Hooks{Done: annotate}) }

// Tracer returns the tracer of Sekali's spans.
func (t *Telemetry) Tracer() trace.Tracer { return t.tracer }

// Propagator returns the one of the Config, or its default. Give it to your HTTP instrumentation, too.
func (t *Telemetry) Propagator() propagation.TextMapPropagator { return t.propagator }

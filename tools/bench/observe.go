package main

import (
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/prometheus/client_golang/prometheus"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
)

// observe adds metrics for Prometheus and a span for every message. The spans are exported to nowhere.
func observe(c *inbox.Config) (message.HandlerMiddleware, error) {
	metrics := sekaliprom.New()
	if err := prometheus.NewRegistry().Register(metrics); err != nil {
		return nil, err
	}
	telemetry, err := sekaliotel.New(sekaliotel.Config{TracerProvider: sdktrace.NewTracerProvider(sdktrace.WithBatcher(tracetest.NewNoopExporter()))})
	if err != nil {
		return nil, err
	}
	c.Hooks = metrics.Hooks().And(telemetry.Hooks())
	return telemetry.Middleware, nil
}

package telemetry

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

// Process metrics with package service.
func Example_serviceMetrics() {
	run := func(ctx context.Context, database inbox.Database, brokerURL string) error {
		metrics := sekaliprom.New()
		app, err := service.Open(ctx, database, brokerURL, service.Config{Name: "shop", Hooks: metrics.Hooks()})
		if err != nil {
			return err
		}
		prometheus.MustRegister(metrics, sekaliprom.Outbox(app.Outbox()), sekaliprom.Calls(app.Calls()), sekaliprom.Ready(app.Ready))
		http.Handle("/metrics", promhttp.Handler())

		defer app.Close()
		return app.Run(ctx)
	}
	_ = run
}

// Traces with package service.
func Example_serviceTraces() {
	run := func(ctx context.Context, database inbox.Database, brokerURL string) error {
		telemetry, err := sekaliotel.New(sekaliotel.Config{})
		if err != nil {
			return err
		}
		app, err := service.Open(ctx, database, brokerURL, otelservice.Instrument(telemetry, service.Config{Name: "shop"}))
		if err != nil {
			return err
		}

		defer app.Close()
		return app.Run(ctx)
	}
	_ = run
}

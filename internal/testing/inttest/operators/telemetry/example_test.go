package telemetry

import (
	"context"
	"database/sql"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

// Metrics of a service.
func Example_metrics() {
	run := func(ctx context.Context, db *sql.DB) error {
		metrics := sekaliprom.New()
		prometheus.MustRegister(metrics)
		http.Handle("/metrics", promhttp.Handler())
		box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop", Hooks: metrics.Hooks()}})

		_ = box
		return err
	}
	_ = run
}

// More metrics, for a service with an outbox and calls.
func Example_tables() {
	run := func(out *outbox.Outbox, ledger interface {
		CountUncertain(ctx context.Context) (int64, error)
	},
	) {
		prometheus.MustRegister(sekaliprom.Outbox(out), sekaliprom.Calls(ledger))
	}
	_ = run
}

// Queue depths, open dead letters and problems of a service.
func Example_health() {
	withPrometheus := func(app *service.App) {
		prometheus.MustRegister(sekaliprom.Health(console.For(app, nil)))
	}
	withOpenTelemetry := func(app *service.App, telemetry *sekaliotel.Telemetry) error {
		return telemetry.Health(console.For(app, nil))
	}
	_, _ = withPrometheus, withOpenTelemetry
}

// Readiness of a service.
func Example_ready() {
	run := func(app *service.App) {
		http.HandleFunc("/readyz", func(w http.ResponseWriter, _ *http.Request) {
			if err := app.Ready(); err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
			}
		})
	}
	_ = run
}

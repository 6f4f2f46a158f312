package telemetry

import (
	"context"
	"database/sql"
	"log/slog"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/exaring/otelpgx"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/prometheus/client_golang/prometheus"
	otelprometheus "go.opentelemetry.io/otel/exporters/prometheus"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const patience = 5 * time.Minute

// rig is a service that is observed by both packages at once.
type rig struct {
	testing.TB

	broker string
	db     *sql.DB
	box    *inbox.Inbox
	outbox *outbox.Outbox
	svc    *router.Router

	prometheus, converted *prometheus.Registry // the second one has the metrics of OpenTelemetry
	spans                 *tracetest.SpanRecorder
	traces                *sdktrace.TracerProvider
	telemetry             *sekaliotel.Telemetry
}

func newRig(t *testing.T) *rig {
	t.Helper()
	r := &rig{TB: t, broker: testkit.NewVirtualHost(t), prometheus: prometheus.NewRegistry(), converted: prometheus.NewRegistry(), spans: tracetest.NewSpanRecorder()}
	ctx := context.Background()

	exporter, err := otelprometheus.New(otelprometheus.WithRegisterer(r.converted), otelprometheus.WithoutScopeInfo(), otelprometheus.WithoutTargetInfo())
	r.must(err)
	r.traces = sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(r.spans))
	r.telemetry, err = sekaliotel.New(sekaliotel.Config{TracerProvider: r.traces, MeterProvider: sdkmetric.NewMeterProvider(sdkmetric.WithReader(exporter))})
	r.must(err)
	metrics := sekaliprom.New()

	config, err := pgxpool.ParseConfig(testkit.NewPostgresDatabase(t))
	r.must(err)
	config.ConnConfig.Tracer = otelpgx.NewTracer(otelpgx.WithTracerProvider(r.traces))
	pool, err := pgxpool.NewWithConfig(ctx, config)
	r.must(err)
	t.Cleanup(pool.Close)
	r.db = stdlib.OpenDBFromPool(pool)
	t.Cleanup(func() { _ = r.db.Close() })
	r.must(pgxinbox.Migrate(ctx, pool, pgxinbox.Config{}))
	r.must(outbox.Migrate(ctx, r.db))
	r.must(calls.Migrate(ctx, r.db))
	r.exec("CREATE TABLE effects (name TEXT NOT NULL)")

	quiet := slog.New(slog.DiscardHandler)
	r.box, err = pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: inbox.Config{Service: "shop", Hooks: metrics.Hooks().And(r.telemetry.Hooks()), Logger: quiet}})
	r.must(err)
	r.outbox, err = outbox.Open(ctx, r.db, outbox.Config{Hooks: outbox.Hooks{Write: r.telemetry.Write, Publish: r.telemetry.Publish}, Logger: quiet})
	r.must(err)
	ledger, err := calls.Open(ctx, r.db)
	r.must(err)
	for _, c := range []prometheus.Collector{metrics, sekaliprom.Outbox(r.outbox), sekaliprom.Calls(ledger)} {
		r.must(r.prometheus.Register(c))
	}
	r.must(r.telemetry.Outbox(r.outbox))
	r.must(r.telemetry.Calls(ledger))

	c := router.Config{Outbox: r.outbox, Calls: ledger, Logger: quiet, CloseTimeout: 5 * time.Second, Topology: &rabbit.Topology{RetrySteps: []time.Duration{100 * time.Millisecond}}}
	c.Stack.MaxAttempts = 3
	r.svc, err = router.New(r.broker, r.box, c)
	r.must(err)
	r.svc.Watermill().AddMiddleware(r.telemetry.Middleware)
	return r
}

func (r *rig) must(err error) { r.Helper(); testkit.Must(r, err) }

func (r *rig) exec(statement string, args ...any) {
	r.Helper()
	_, err := r.db.ExecContext(context.Background(), statement, args...)
	r.must(err)
}

// run runs the service until the test or stop ends it.
func (r *rig) run() (stop func()) {
	r.Helper()
	return testkit.Run(r, r.svc.Run, r.svc.Watermill().Running())
}

// sell writes a message in a transaction of its own, as a producer does.
func (r *rig) sell(ctx context.Context, topic, event, body string) {
	r.Helper()
	msg := message.NewMessage(event, []byte(body))
	msg.SetContext(ctx)
	tx, err := r.db.BeginTx(ctx, nil)
	r.must(err)
	r.must(r.outbox.In(tx).Publish(topic, msg))
	r.must(tx.Commit())
	r.outbox.Wake()
}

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
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekaliotel"
	"github.com/sekali-mq/sekali/middleware/sekaliotel/otelservice"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

const patience = 5 * time.Minute

// rig is a service that is observed by both packages at once.
type rig struct {
	testing.TB

	broker string
	db     *sql.DB
	box    *inbox.Inbox
	outbox *outbox.Outbox
	app    *service.App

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

	config, err := pgxpool.ParseConfig(testinbox.NewServiceSource(t, "postgres"))
	r.must(err)
	config.ConnConfig.Tracer = otelpgx.NewTracer(otelpgx.WithTracerProvider(r.traces))
	pool, err := pgxpool.NewWithConfig(ctx, config)
	r.must(err)
	t.Cleanup(pool.Close)
	r.db = stdlib.OpenDBFromPool(pool)
	t.Cleanup(func() { _ = r.db.Close() })
	r.exec("CREATE TABLE effects (name TEXT NOT NULL)")

	settings := service.Config{Name: "shop", Hooks: metrics.Hooks(), Logger: slog.New(slog.DiscardHandler)}
	settings.Router.CloseTimeout = 5 * time.Second
	settings.Router.Stack.MaxAttempts = 3
	settings.Router.Stack.Delays = []time.Duration{100 * time.Millisecond}
	r.app, err = service.Open(ctx, pgxinbox.Database(pool, pgxinbox.Config{}), r.broker, otelservice.Instrument(r.telemetry, settings))
	r.must(err)
	t.Cleanup(func() { r.app.Close() })
	r.box = r.app.Inbox()
	r.outbox = r.app.Outbox()

	ledger := r.app.Calls()
	for _, c := range []prometheus.Collector{metrics, sekaliprom.Outbox(r.outbox), sekaliprom.Calls(ledger)} {
		r.must(r.prometheus.Register(c))
	}
	r.must(r.telemetry.Outbox(r.outbox))
	r.must(r.telemetry.Calls(ledger))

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
	return testkit.Serve(r, r.app)
}

func topic(name string) service.Topic[[]byte] { return service.Topic[[]byte]{Name: name} }

func (r *rig) handle(name string, fn func(ctx context.Context, body []byte) error) {
	service.Handle(r.app, topic(name), fn, service.Options{})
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
